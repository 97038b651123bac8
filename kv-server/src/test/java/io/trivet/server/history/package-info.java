/// Checks histories of list-append transactions for strict serializability.
///
/// Simulations and the nemesis record [RecordedTransaction]s and pass them to [ListAppendChecker].
/// The package depends only on the JDK. Threads: a check runs on the caller's thread.
@NullMarked
package io.trivet.server.history;

import org.jspecify.annotations.NullMarked;
