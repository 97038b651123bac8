/// The client's side of a transaction across shards: batches pipelined requests, hands them to the
/// coordinator, runs their scripts and replies (ADR 0096). It does not know the dispatcher.
///
/// Threads: the client's event loop; scripts have threads of their own.
@NullMarked
package io.trivet.server.crossshard.call;

import org.jspecify.annotations.NullMarked;
