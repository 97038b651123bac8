/// What home asks a shard to do in one step of a transaction across shards, and the results (ADR
/// 0094). [StepBuilder] writes a step, and [StepResult] reads its result.
///
/// It knows no command table, session or keyspace.
///
/// Threads: none of its own.
@NullMarked
package io.trivet.server.crossshard.step;

import org.jspecify.annotations.NullMarked;
