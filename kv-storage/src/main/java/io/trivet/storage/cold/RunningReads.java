package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The keys that are being read now, so that many clients who miss one key cause one read of it and
/// occupy one thread.
///
/// Threads: any. Bounded by the keys of the requests in flight.
final class RunningReads {

  private final Map<ColdKey, List<Runnable>> waiting = new HashMap<>(); // Threads: under this lock

  /// Takes the read of a key until [#end].
  ///
  /// @param key a [ColdKey#timeless] one
  /// @return false if it is being read already: `afterwards` runs when that read ends
  synchronized boolean tryBegin(ColdKey key, Runnable afterwards) {
    List<Runnable> others = waiting.putIfAbsent(key, new ArrayList<>(0));
    if (others != null) {
      others.add(afterwards);
    }
    return others == null;
  }

  /// Ends a read, whatever its outcome, and runs what has waited for it.
  void end(ColdKey key) {
    List<Runnable> others;
    synchronized (this) {
      others = waiting.remove(key);
    }
    if (others != null) {
      others.forEach(Runnable::run);
    }
  }
}
