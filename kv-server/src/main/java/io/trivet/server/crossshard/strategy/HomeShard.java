package io.trivet.server.crossshard.strategy;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// The shard that coordinates a request.
///
/// @param databases how many the server has
public record HomeShard(int number, int databases, LongSupplier wallMs, RandomGenerator random) {}
