/// The peer protocol of transactions across shards (ADR 0096): connections between primaries, which
/// carry the messages of `server.crossshard.protocol`.
///
/// [TransactionPort] belongs to the node, and gives each primary a [ShardEndpoint] for its epoch.
/// Nothing here interprets a message, or sends one twice.
///
/// Threads: each endpoint and its connections belong to the shard's event loop.
@NullMarked
package io.trivet.server.crossshard.transport;

import org.jspecify.annotations.NullMarked;
