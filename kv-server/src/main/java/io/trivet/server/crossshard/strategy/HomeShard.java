package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.ChunkLimits;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The shard that coordinates a request.
///
/// @param databases how many the server has
/// @param chunkLimits see [ChunkLimits#of]
public record HomeShard(
    int number,
    int databases,
    LongSupplier wallMs,
    RandomGenerator random,
    Supplier<@Nullable ChunkLimits> chunkLimits) {
  /// Whether all shards know the operations of that version, which has brought chunks too.
  boolean hasPeerVersion4() {
    return chunkLimits.get() != null;
  }
}
