/// Runs commands, MULTI queues and scripts in transactions of one shard's keyspace.
///
/// Callers choose the thread, and wait when an attempt ends in an [Abort]. Nothing here routes
/// requests or knows sockets.
///
/// Threads: whichever event loop or worker owns the transaction.
@NullMarked
package io.trivet.server.execute;

import org.jspecify.annotations.NullMarked;
