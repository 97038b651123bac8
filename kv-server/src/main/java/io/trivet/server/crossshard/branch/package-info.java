/// A shard's part of a transaction across shards: reserves its keys, and runs its steps into a
/// draft (ADR 0094). It knows neither sessions nor the dispatcher.
///
/// Threads: the shard's event loop; long steps run on a worker.
@NullMarked
package io.trivet.server.crossshard.branch;

import org.jspecify.annotations.NullMarked;
