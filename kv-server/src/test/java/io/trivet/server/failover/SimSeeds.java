package io.trivet.server.failover;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/// Histories of a simulation, each from a seed. The parts log nothing in them, unless it is one
/// alone.
///
/// `-Dtrivet.seeds=N` runs more of them, `-Dtrivet.seed=S` that one alone.
final class SimSeeds implements BeforeAllCallback, AfterAllCallback {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.trivet");
  private static final Level LEVEL = LOG.getLevel();

  /// What happens from one seed.
  @FunctionalInterface
  interface Play<T> {
    T run() throws IOException;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    LOG.setLevel(Long.getLong("trivet.seed") == null ? Level.OFF : Level.INFO);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    LOG.setLevel(LEVEL);
  }

  /// Runs one; if it fails, the error tells how to see it again.
  static <T> T run(Class<?> test, long seed, Play<T> play) {
    try {
      return play.run();
    } catch (AssertionError | RuntimeException | IOException e) {
      throw new AssertionError(
          e
              + "\nreplay: mvn -pl kv-server -am test -Dtest="
              + test.getSimpleName()
              + " -Dsurefire.failIfNoSpecifiedTests=false -Dtrivet.seed="
              + seed,
          e);
    }
  }

  /// The first of some seeds that convicts a plant, with its words; empty if none does. A seed that
  /// fails without the plant as well says nothing about it, and fails the test.
  static String conviction(
      SimPlant plant, long firstSeed, int seeds, ObjLongConsumer<SimPlant> run) {
    String found = "";
    for (long seed = firstSeed; found.isEmpty() && seed < firstSeed + seeds; seed++) {
      try {
        run.accept(plant, seed);
      } catch (AssertionError e) {
        run.accept(SimPlant.NONE, seed);
        found = "convicted by seed " + seed + ": " + e.getMessage();
      }
    }
    System.out.println(plant + " " + found);
    return found;
  }
}
