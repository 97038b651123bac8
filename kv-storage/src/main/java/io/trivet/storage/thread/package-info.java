/// What the system's scheduler is told of threads. The package knows nothing of their work.
///
/// Main type: [Background].
@NullMarked
package io.trivet.storage.thread;

import org.jspecify.annotations.NullMarked;
