package io.trivet.server.script;

import io.trivet.storage.value.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Which scripts may share a transaction across shards: those whose recent runs were all small (ADR
/// 0133). A wrong hint costs time and never changes a result, so a script is known only by the hash
/// code of its text or SHA-1.
///
/// Threads: any. Bounded (I36): at the limit all hints are forgotten.
public final class SharingHints {
  /// A large run can roll a batch back, so it must be rare.
  public static final int SMALL_RUNS_AFTER_LARGE = 1_000;

  private static final int MAX_SCRIPTS = 4096;

  private final Map<Integer, Integer> missingRuns = new ConcurrentHashMap<>();

  /// Takes the first argument of EVAL or EVALSHA.
  public boolean mayShare(Bytes script) {
    return missingRuns.getOrDefault(script.hashCode(), 1) == 0;
  }

  /// Notes a run on a script thread, or a shared one that was not small.
  public void record(Bytes script, boolean wasSmall) {
    if (missingRuns.size() >= MAX_SCRIPTS) {
      missingRuns.clear();
    }
    if (wasSmall) {
      missingRuns.merge(script.hashCode(), 0, (missing, _) -> Math.max(0, missing - 1));
    } else {
      missingRuns.put(script.hashCode(), SMALL_RUNS_AFTER_LARGE);
    }
  }
}
