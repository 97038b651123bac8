package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.crossshard.protocol.SimFrame.Effect;
import java.util.ArrayList;
import java.util.List;

/// Point-in-time restores of a cluster that has not split, with clocks that disagree (T13).
///
/// Each cuts every WAL at its own time, lowers the ends until no frame lacks a dependency, and
/// resolves the remaining prepare records against the restored decisions.
final class SimRestores {
  private static final int RESTORES = 8;

  private final SimCluster cluster;

  SimRestores(SimCluster cluster) {
    this.cluster = cluster;
  }

  void check() {
    for (int i = 0; i < RESTORES; i++) {
      int[] ends = skewedEnds();
      while (lowerOneEnd(ends)) {
        // until all dependencies are present
      }
      List<Effect> effects = restore(ends);
      int[] applied = SimChecks.appliedByRequest(cluster, effects);
      for (SimRequest request : cluster.requests) {
        SimChecks.checkWholeOrAbsent(request, applied[request.number], "T13");
      }
      SimChecks.checkTotal(effects, "T13");
    }
  }

  private List<SimFrame> frames(int index) {
    return cluster.shards.get(index).log.frames;
  }

  private int[] skewedEnds() {
    List<SimFrame> some = frames(cluster.world.random.nextInt(cluster.shards.size()));
    long timeNs = some.isEmpty() ? 0 : some.get(cluster.world.random.nextInt(some.size())).timeNs();
    long skewNs = cluster.world.chance(50) ? 3 * MS : 300 * MS;
    int[] ends = new int[cluster.shards.size()];
    for (int i = 0; i < ends.length; i++) {
      long endNs = timeNs + cluster.world.between(-skewNs, skewNs);
      ends[i] = (int) frames(i).stream().filter(frame -> frame.timeNs() <= endNs).count();
    }
    return ends;
  }

  private boolean lowerOneEnd(int[] ends) {
    for (int i = 0; i < ends.length; i++) {
      for (int at = 0; at < ends[i]; at++) {
        for (LogPosition needed : frames(i).get(at).dependencies()) {
          if (!isPresent(needed, ends)) {
            ends[i] = at;
            return true;
          }
        }
      }
    }
    return false;
  }

  /// A dependency that no WAL has would hold back every later restore. A planted bug may cause
  /// that, but must be caught by its consequences.
  private boolean isPresent(LogPosition needed, int[] ends) {
    if (needed.equals(LogPosition.startOf(needed.shard()))) {
      return true;
    }
    List<SimFrame> frames = frames(needed.shard() - 1);
    int sequence = (int) needed.sequence();
    boolean exists =
        sequence > 0
            && sequence <= frames.size()
            && frames.get(sequence - 1).epoch() == needed.epoch();
    SimChecks.check(exists || !cluster.has(TransactionPlant.NONE), "T13: no WAL has %s", needed);
    return !exists || sequence <= ends[needed.shard() - 1];
  }

  private List<Effect> restore(int[] ends) {
    List<SimData> restored = new ArrayList<>();
    for (int i = 0; i < ends.length; i++) {
      restored.add(new SimData(cluster.shards.get(i).slots, frames(i).subList(0, ends[i])));
    }
    List<Effect> effects = new ArrayList<>();
    for (SimData data : restored) {
      effects.addAll(data.effects());
      for (SimFrame.Batch batch : data.unfinished.values()) {
        Effect.decode(batch.draft().draft()).stream().skip(batch.position()).forEach(effects::add);
      }
      for (TransactionRecord record : data.records.values()) {
        if (record instanceof TransactionRecord.Prepare prepare
            && !data.unfinished.containsKey(prepare.attempt())
            && restored.get(prepare.attempt().home() - 1).records.containsKey(prepare.attempt())) {
          effects.addAll(Effect.decode(prepare.draft()));
          cluster.count(SimEvent.RESTORE_RESOLVED_A_RECORD);
        }
      }
    }
    return effects;
  }
}
