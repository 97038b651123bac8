package io.trivet.server.lua;

/// `math.random` and `math.randomseed`: POSIX's `lrand48`, so that a seed gives the numbers that it
/// gives in Redis. A run that sets no seed gets its host's.
///
/// Threads: the interpreter's.
final class RandomLibrary {
  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long INCREMENT = 0xB;
  private static final long LOW_BITS_OF_SEED = 0x330E;
  private static final long MASK = (1L << 48) - 1;

  private final LuaState state;
  private boolean isSeeded;
  private long bits;

  RandomLibrary(LuaState state) {
    this.state = state;
  }

  /// Puts the functions into the table on top.
  void install() {
    state.define("random", this::random);
    state.define("randomseed", this::seed);
  }

  void beforeRun() {
    isSeeded = false;
  }

  private int seed() {
    bits = state.arguments().integer(1) << 16 | LOW_BITS_OF_SEED;
    isSeeded = true;
    return 0;
  }

  private int random() {
    if (!isSeeded) {
      bits = state.run().host().randomSeed();
      isSeeded = true;
    }
    bits = (bits * MULTIPLIER + INCREMENT) & MASK;
    double fraction = (double) ((bits >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    int count = state.stack().top();
    if (count > 2) {
      throw LuaError.of("wrong number of arguments");
    }
    if (count == 0) {
      state.stack().pushNumber(fraction);
      return 1;
    }
    int first = count == 1 ? 1 : (int) state.arguments().integer(1);
    int last = (int) state.arguments().integer(count);
    state.arguments().check(first <= last, count, "interval is empty");
    state.stack().pushNumber(Math.floor(fraction * ((double) last - first + 1)) + first);
    return 1;
  }
}
