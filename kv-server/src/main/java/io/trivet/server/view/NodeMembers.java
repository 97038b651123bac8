package io.trivet.server.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.metrics.CommandTotals;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The running members of a cluster node, for commands that concern the whole node. The first is
/// the member that owns the node port.
///
/// Invariants: the counters include those of members that have stopped, so they fall only at CONFIG
/// RESETSTAT. Prometheus would take any other decrease for a restart (ADR 0153).
///
/// Threads: any.
public final class NodeMembers {
  @GuardedBy("this")
  private final List<ServerAccess> members = new ArrayList<>();

  @GuardedBy("this")
  private final Map<InfoCounter, Long> formerCounters = new EnumMap<>(InfoCounter.class);

  @GuardedBy("this")
  private final Map<String, CommandTotals> formerCommands = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, Long> formerErrors = new HashMap<>();

  private volatile Snapshots.@Nullable Source clusterSnapshots;

  /// The view of a client for which one member is the whole server.
  static NodeMembers only(ServerAccess member) {
    NodeMembers one = new NodeMembers();
    one.add(member);
    return one;
  }

  /// A member has started. It takes over what is left of the node's CLIENT PAUSE.
  public synchronized void add(ServerAccess member) {
    if (!members.isEmpty()) {
      members.getFirst().pauses().extendTo(member.pauses());
    }
    members.add(member);
  }

  /// A member is about to close its data. No action uses it after the return.
  public synchronized void remove(ServerAccess member) {
    if (members.remove(member)) {
      for (InfoCounter counter : InfoCounter.values()) {
        formerCounters.merge(counter, counter.of(member), Long::sum);
      }
      addCommands(member, formerCommands);
      addErrors(member, formerErrors);
    }
  }

  /// Runs an action, which must not wait, for each member. No member starts or stops meanwhile.
  public synchronized void forEach(Consumer<ServerAccess> action) {
    members.forEach(action);
  }

  /// Makes snapshots of the whole cluster; null until the node port is open.
  public Snapshots.@Nullable Source clusterSnapshots() {
    return clusterSnapshots;
  }

  public void clusterSnapshots(Snapshots.Source source) {
    clusterSnapshots = source;
  }

  /// Adds up a gauge of the running members.
  public synchronized long sum(ToLongFunction<ServerAccess> gauge) {
    return members.stream().mapToLong(gauge).sum();
  }

  /// The highest value of a gauge among the running members.
  public synchronized long max(ToLongFunction<ServerAccess> gauge) {
    return members.stream().mapToLong(gauge).max().orElse(0);
  }

  /// Whether a condition holds for a running member.
  public synchronized boolean any(Predicate<ServerAccess> condition) {
    return members.stream().anyMatch(condition);
  }

  /// Adds up a counter.
  public synchronized long total(InfoCounter counter) {
    return formerCounters.getOrDefault(counter, 0L) + sum(counter::of);
  }

  /// The calls since the last reset, by command name.
  public synchronized Map<String, CommandTotals> commands() {
    Map<String, CommandTotals> all = new LinkedHashMap<>(formerCommands);
    members.forEach(member -> addCommands(member, all));
    return all;
  }

  /// The error replies since the last reset, by code in alphabetical order.
  public synchronized Map<String, Long> errors() {
    Map<String, Long> all = new TreeMap<>(formerErrors);
    members.forEach(member -> addErrors(member, all));
    return all;
  }

  /// Executes CONFIG RESETSTAT.
  public synchronized void resetStatistics() {
    formerCounters.clear();
    formerCommands.clear();
    formerErrors.clear();
    members.forEach(member -> member.statistics().reset().run());
  }

  private static void addCommands(ServerAccess member, Map<String, CommandTotals> sums) {
    Map<String, CommandTotals> own = member.statistics().commands().sinceReset();
    own.forEach((name, totals) -> sums.merge(name, totals, CommandTotals::plus));
  }

  private static void addErrors(ServerAccess member, Map<String, Long> sums) {
    Map<String, Long> own = member.statistics().errors().sinceReset();
    own.forEach((code, count) -> sums.merge(code, count, Long::sum));
  }
}
