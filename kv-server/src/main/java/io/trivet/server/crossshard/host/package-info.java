/// Runs the commit protocol of `server.crossshard.protocol` on a primary: its WAL and records, and
/// its life cycle from promotion to demotion (ADR 0093).
///
/// It knows no commands and no sockets. [RunningShards] is where the rest of the node finds a
/// shard's instance.
///
/// Threads: each shard has one of the node's event loops as its thread.
@NullMarked
package io.trivet.server.crossshard.host;

import org.jspecify.annotations.NullMarked;
