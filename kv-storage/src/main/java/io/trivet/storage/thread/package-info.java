/// How work is spread over threads, and what the system's scheduler is told of them. The package
/// knows nothing of their work.
///
/// Main types: [Partitions], [Background].
@NullMarked
package io.trivet.storage.thread;

import org.jspecify.annotations.NullMarked;
