/// Transactions across shards: two-phase locking on keys, and two-phase commit with presumed abort
/// (ADR 0089, invariants T1 to T13). The server does not use this package yet.
///
/// [ShardTransactions] is the entry point. It runs a [CrossShardRequest] as its coordinator, or
/// *home*, and takes part in the requests of other shards. It reaches the rest of the server only
/// through [ShardBranches], [ShardLog] and [Transport], and knows no commands, sockets or storage.
///
/// Threads: none of its own. One thread per shard makes all calls, including the callbacks.
@NullMarked
package io.trivet.server.crossshard.protocol;

import org.jspecify.annotations.NullMarked;
