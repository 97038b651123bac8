/// Object stores, and the checksummed forms in which backups and tiering use them.
@NullMarked
package io.trivet.storage.object;

import org.jspecify.annotations.NullMarked;
