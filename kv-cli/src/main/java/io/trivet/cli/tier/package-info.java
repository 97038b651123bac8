/// `kv tier`: inspects and repairs the object store of cold values.
@NullMarked
package io.trivet.cli.tier;

import org.jspecify.annotations.NullMarked;
