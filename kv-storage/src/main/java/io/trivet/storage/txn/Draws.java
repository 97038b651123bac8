package io.trivet.storage.txn;

import java.util.random.RandomGenerator;

/// The random numbers of a request, which follow from its seed (SplitMix64).
///
/// A request that is attempted again after a cold miss must draw the same numbers. Otherwise it
/// would miss other pages each time, and end only with a choice that happens to be in memory.
///
/// Threads: the transaction's.
public final class Draws implements RandomGenerator {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  private long seed;
  private long state;

  Draws(long seed) {
    seed(seed);
  }

  /// Starts the sequence of this seed. Those of consecutive seeds are unrelated.
  public void seed(long newSeed) {
    seed = newSeed;
    state = mix(newSeed);
  }

  /// The seed of the current sequence.
  public long seed() {
    return seed;
  }

  /// The seed of a request's part with this index, whatever the request has drawn before.
  public static long derive(long seed, int index) {
    return mix(mix(seed) - index);
  }

  @Override
  public long nextLong() {
    state += GOLDEN_GAMMA;
    return mix(state);
  }

  private static long mix(long bits) {
    long mixed = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
