/// Commands across shards, as their home runs them (ADR 0095).
///
/// [HomeRequests] is the entry point. It turns a client's command or EXEC into rounds of steps,
/// following each command's `ShardStrategy`, and lets blocking commands wait between attempts. The
/// steps run the ordinary handlers. This package knows no sessions, sockets or storage.
///
/// Threads: the shard's.
@NullMarked
package io.trivet.server.crossshard.strategy;

import org.jspecify.annotations.NullMarked;
