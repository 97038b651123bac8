package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Whether clients reach the primaries of the shards that this node has a part in.
///
/// A primary with a lease may be out of its clients' reach all the same, behind a firewall or with
/// a process that takes no more connections, and cannot see that itself. So the other members of
/// its shard try its port as a client would, and tell it when they fail. If all do, it hands over.
///
/// A port that was never reached in a tenure proves nothing: it may be published for clients
/// elsewhere only. So no shard goes to and fro between two nodes neither of which can be reached.
///
/// Threads: the event loop of the peer port.
public final class PortWatch {
  /// Between two tries.
  static final int EACH_MS = 2_000;

  /// Tries in a row without an answer, after which a port counts as out of reach.
  static final int FAILURES = 3;

  /// Between two requests to hand the same shard over: the standby may not be able to take it.
  private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(10);

  private final ClusterTable table;
  private final Predicate<NodeAddress> door;
  private final Executor waiting;
  private final Executor loop;
  private final Consumer<Tenure> abandoned;
  private final Clock clock;

  /// By the number of the shard.
  private final Map<Integer, Tries> tries = new HashMap<>();

  /// The tenures whose port another node does not reach.
  private final Map<NodeId, Set<Tenure>> complaints = new HashMap<>();

  /// When a shard was last to be handed over.
  private final Map<Integer, Long> handedOverNs = new HashMap<>();

  /// What came of the tries of one port in one tenure.
  private static final class Tries {
    final Tenure tenure;
    final NodeAddress port;
    boolean isUnderWay;
    boolean wasReached;
    int failures;

    Tries(Tenure tenure, NodeAddress port) {
      this.tenure = tenure;
      this.port = port;
    }
  }

  /// @param waiting runs what takes its time
  /// @param loop the event loop of the peer port
  /// @param abandoned told of a tenure of this node whose port no other member reaches; must not
  ///   block
  public PortWatch(
      ClusterTable table,
      Executor waiting,
      Executor loop,
      Consumer<Tenure> abandoned,
      Clock clock) {
    this(table, PortProbe::answers, waiting, loop, abandoned, clock);
  }

  /// @param door tries a port of clients, and tells whether anything answered; may take its time
  public PortWatch(
      ClusterTable table,
      Predicate<NodeAddress> door,
      Executor waiting,
      Executor loop,
      Consumer<Tenure> abandoned,
      Clock clock) {
    this.table = table;
    this.door = door;
    this.waiting = waiting;
    this.loop = loop;
    this.abandoned = abandoned;
    this.clock = clock;
  }

  /// Tries each port once more whose last try is over.
  void look() {
    Set<Integer> watched = new HashSet<>();
    for (ShardFacts shard : table.facts().shards()) {
      if (shard.isServed()
          && !shard.primary().isOn(table.self())
          && shard.shard().members().contains(table.self())) {
        watched.add(shard.number());
        look(new Tenure(shard.number(), shard.epoch()), shard.address());
      }
    }
    tries.keySet().retainAll(watched);
  }

  private void look(Tenure tenure, NodeAddress port) {
    Tries known = tries.get(tenure.shard());
    Tries present =
        known == null || !known.tenure.equals(tenure) || !known.port.equals(port)
            ? new Tries(tenure, port)
            : known;
    tries.put(tenure.shard(), present);
    if (!present.isUnderWay) {
      present.isUnderWay = true;
      var _ =
          CompletableFuture.supplyAsync(() -> door.test(port), waiting)
              .thenAcceptAsync(isReached -> tried(present, isReached), loop);
    }
  }

  private static void tried(Tries tries, boolean isReached) {
    tries.isUnderWay = false;
    tries.wasReached |= isReached;
    tries.failures = isReached ? 0 : tries.failures + 1;
  }

  /// The tenures of other nodes whose ports this one reached, and does no more.
  List<Tenure> unreached() {
    return tries.values().stream()
        .filter(each -> each.wasReached && each.failures >= FAILURES)
        .map(each -> each.tenure)
        .toList();
  }

  /// Another node tells its [#unreached].
  void heard(NodeId node, List<Tenure> unreached) {
    complaints.put(node, Set.copyOf(unreached));
    for (Tenure tenure : unreached) {
      if (isOutOfReach(tenure) && isDue(tenure.shard())) {
        handedOverNs.put(tenure.shard(), clock.monotonicNs());
        abandoned.accept(tenure);
      }
    }
  }

  /// Another node says nothing more.
  void lost(NodeId node) {
    complaints.remove(node);
  }

  private boolean isOutOfReach(Tenure tenure) {
    ShardFacts shard = table.facts().shard(tenure.shard());
    return shard != null
        && shard.epoch() == tenure.epoch()
        && shard.primary().isOn(table.self())
        && shard.shard().members().stream()
            .filter(member -> !member.equals(table.self()))
            .allMatch(member -> complaints.getOrDefault(member, Set.of()).contains(tenure));
  }

  private boolean isDue(int shard) {
    @Nullable Long lastNs = handedOverNs.get(shard);
    return lastNs == null || clock.monotonicNs() - lastNs > AGAIN_NS;
  }
}
