package io.trivet.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.HexId;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.server.view.RulesSetting;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.ShardMember;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one node knows of who serves which slot: the newest map, and of each shard the primary with
/// the highest epoch that was heard of. Members and ranges are the committed ones ([ShardLayout]).
///
/// Each node tells all shards that it serves at once, so one that it leaves out it serves no more.
/// What it said holds for [#FRESH_MS]; then its shards have no primary that serves.
///
/// Clients ask for the table when their primary has gone, and some do not ask again for half a
/// minute. So a shard whose primary is silent is named at its standby, which holds commands back
/// until it is appointed. A node that is cut off itself names the last primary known.
///
/// A primary may be silent here only, because the way between the two nodes is broken. Nobody
/// replaces it then, so clients are sent to it as long as a third node reports that it serves.
///
/// A group all of whose members lost their disks begins anew with epoch 1. So a lower epoch counts
/// once nobody has named the highest for so long, and its node has repeated it for as long. A
/// former primary that returns from a pause or a partition steps down sooner.
///
/// Invariants: versions of the map only grow, and epochs of a shard as long as its group lives.
///
/// Threads: any. Readers read one volatile field; listeners are called by whoever brings the news,
/// and must not block.
public final class ClusterTable {
  /// For which a node's word holds: it is renewed each second.
  public static final int FRESH_MS = 3_000;

  /// Who had the highest epoch of a shard, whether or not it still serves.
  ///
  /// @param isReported whether the last word of it is a third node's, and holds
  private record Primary(int epoch, NodeId node, long heardNs, boolean isReported) {}

  /// What a node said last.
  ///
  /// @param lowerSinceNs since when it has announced each tenure that is below the known epoch
  private record Word(NodeId node, Served served, long heardNs, Map<Tenure, Long> lowerSinceNs) {}

  private final NodeId self;
  private final Clock clock;
  private final ChangeWaits waits = new ChangeWaits();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile ClusterFacts facts = ClusterFacts.NONE;

  @GuardedBy("this")
  private final Map<Integer, Primary> primaries = new HashMap<>();

  @GuardedBy("this")
  private final Map<NodeId, Word> words = new HashMap<>();

  /// Of the shards that have a member on this node.
  @GuardedBy("this")
  private final Map<Integer, Roster> rosters = new HashMap<>();

  /// The shards that are known to own their slots: each has had a primary, or was split off.
  @GuardedBy("this")
  private final Set<Integer> owning = new HashSet<>();

  /// When this node last opened a port for clients, or began.
  @GuardedBy("this")
  private long openedNs;

  /// A table without a map.
  public ClusterTable(NodeId self, Clock clock) {
    this.self = self;
    this.clock = clock;
    this.openedNs = clock.monotonicNs();
  }

  /// This node.
  public NodeId self() {
    return self;
  }

  /// What is known now; never changes itself.
  public ClusterFacts facts() {
    return facts;
  }

  /// Runs this after each change of [#facts], from now on.
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  /// Takes a map if it is newer than the one that is known.
  ///
  /// @return false if it is not, or another cluster's
  public boolean adopt(ClusterMap map) {
    synchronized (this) {
      if (!isNews(map)) {
        return false;
      }
      derive(map);
    }
    changed();
    return true;
  }

  /// Whether a map is newer than the one that is known, and of the same cluster.
  public boolean isNews(ClusterMap map) {
    ClusterMap known = facts.map();
    return known == null || (map.isOfSameCluster(known) && map.version() > known.version());
  }

  /// This node's member of a shard knows a committed roster.
  ///
  /// @param roster null if it knows none, or is gone
  public void committed(int shard, @Nullable Roster roster) {
    synchronized (this) {
      Roster before = roster == null ? rosters.remove(shard) : rosters.put(shard, roster);
      if (Objects.equals(before, roster)) {
        return;
      }
      derive(facts.map());
    }
    changed();
  }

  /// Whether a node has lately asked for the primary of a shard.
  public synchronized boolean wantsPrimary(NodeId node, int shard) {
    Word word = words.get(node);
    return word != null && word.served().wanted().contains(shard);
  }

  /// A node tells what it serves; it may be this one.
  public void heard(NodeId node, Served served) {
    synchronized (this) {
      long nowNs = clock.monotonicNs();
      Word word = new Word(node, served, nowNs, lowerSinceNs(node, served, nowNs));
      Word before = words.put(node, word);
      boolean isNews = before == null || !before.served().equals(served);
      owning.addAll(served.splitOff());
      for (Tenure tenure : served.tenures()) {
        Long sinceNs = word.lowerSinceNs().get(tenure);
        if (sinceNs == null || isOld(sinceNs, nowNs)) {
          isNews |= note(tenure, node, nowNs);
        }
      }
      if (!isNews) {
        return;
      }
      derive(facts.map());
    }
    changed();
  }

  @GuardedBy("this")
  private Map<Tenure, Long> lowerSinceNs(NodeId node, Served served, long nowNs) {
    Word last = words.get(node);
    Map<Tenure, Long> before =
        last == null || isOld(last.heardNs(), nowNs) ? Map.of() : last.lowerSinceNs();
    Map<Tenure, Long> lower = new HashMap<>();
    for (Tenure tenure : served.tenures()) {
      Primary known = primaries.get(tenure.shard());
      if (known != null && tenure.epoch() < known.epoch()) {
        lower.put(tenure, before.getOrDefault(tenure, nowNs));
      }
    }
    return lower;
  }

  /// Notes who says that it is primary; tells whether that makes it another one than before.
  @GuardedBy("this")
  private boolean note(Tenure tenure, NodeId node, long nowNs) {
    Primary known = primaries.get(tenure.shard());
    boolean isKnown = known != null && tenure.epoch() == known.epoch() && node.equals(known.node());
    if (known == null
        || isKnown
        || tenure.epoch() > known.epoch()
        || isOld(known.heardNs(), nowNs)) {
      primaries.put(tenure.shard(), new Primary(tenure.epoch(), node, nowNs, false));
      return !isKnown;
    }
    return false;
  }

  /// A third node hears that this one serves. Of a primary that was heard here a moment ago that
  /// says nothing: it may have died since.
  public void reported(NodeId node, Tenure tenure) {
    synchronized (this) {
      long nowNs = clock.monotonicNs();
      Primary known = primaries.get(tenure.shard());
      boolean isNewer = known == null || tenure.epoch() > known.epoch();
      boolean isSame =
          known != null && tenure.epoch() == known.epoch() && node.equals(known.node());
      boolean isRenewed = known != null && isSame && known.isReported();
      boolean isMissed = known != null && isSame && isOld(known.heardNs(), nowNs);
      if (node.equals(self) || words.containsKey(node) || !(isNewer || isRenewed || isMissed)) {
        return;
      }
      primaries.put(tenure.shard(), new Primary(tenure.epoch(), node, nowNs, true));
      if (isRenewed) {
        return;
      }
      derive(facts.map());
    }
    changed();
  }

  private static boolean isOld(long heardNs, long nowNs) {
    return nowNs - heardNs > TimeUnit.MILLISECONDS.toNanos(FRESH_MS);
  }

  /// This node opens a port: whoever comes there has not waited yet for shards that nobody serves.
  public void opens() {
    synchronized (this) {
      openedNs = clock.monotonicNs();
      derive(facts.map());
    }
    changed();
  }

  /// The connection over which a node spoke is gone: its word holds no more.
  public void lost(NodeId node) {
    drop(word -> word.node().equals(node));
  }

  /// Notes whose word holds no more. To be called about each second.
  public void look() {
    long nowNs = clock.monotonicNs();
    drop(word -> isOld(word.heardNs(), nowNs));
  }

  private void drop(Predicate<Word> isOver) {
    synchronized (this) {
      boolean isReportOver = dropOldReports(clock.monotonicNs());
      if (!words.values().removeIf(isOver) && !isReportOver) {
        return;
      }
      derive(facts.map());
    }
    changed();
  }

  /// Tells whether there were any.
  @GuardedBy("this")
  private boolean dropOldReports(long nowNs) {
    boolean isAny = false;
    for (Map.Entry<Integer, Primary> entry : primaries.entrySet()) {
      Primary known = entry.getValue();
      if (known.isReported() && isOld(known.heardNs(), nowNs)) {
        entry.setValue(new Primary(known.epoch(), known.node(), known.heardNs(), false));
        isAny = true;
      }
    }
    return isAny;
  }

  /// The cluster as clients of one port see it.
  ///
  /// @param shard whose member the port belongs to; [ClusterAccess#NO_SHARD] for the node's own
  /// @param links to the other nodes
  /// @param maps answers those who make the cluster
  public ClusterAccess seenFrom(
      int shard, Supplier<List<NodeLinkFacts>> links, MapAccess maps, RunningShards runningShards) {
    return new PortView(this, waits, shard, links, maps, runningShards);
  }

  private void changed() {
    waits.changed();
    listeners.forEach(Runnable::run);
  }

  @GuardedBy("this")
  private void derive(@Nullable ClusterMap map) {
    if (map != null) {
      List<ShardFacts> shards = new ArrayList<>(map.shards().size());
      owning.addAll(primaries.keySet());
      PlacementRules rules = rules(map);
      for (MapShard shard : ShardLayout.owners(map, owning)) {
        shards.add(facts(map, map.isElastic() ? withCommittedMembers(map, shard) : shard, rules));
      }
      facts = new ClusterFacts(map, shards, words.keySet(), facts);
    }
  }

  @GuardedBy("this")
  private PlacementRules rules(ClusterMap map) {
    return words.values().stream()
        .map(Word::served)
        .filter(served -> !served.tenures().isEmpty())
        .map(Served::rules)
        .reduce(PlacementRules::orNewer)
        .orElseGet(() -> RulesSetting.of(map));
  }

  @GuardedBy("this")
  private MapShard withCommittedMembers(ClusterMap map, MapShard shard) {
    Primary newest = primaries.get(shard.number());
    boolean isServing =
        newest != null
            && map.node(newest.node()) != null
            && (serves(shard.number(), newest)
                || (newest.isReported() && !words.containsKey(newest.node())));
    return ShardLayout.committed(
        shard, rosters.get(shard.number()), newest != null && isServing ? newest.node() : null);
  }

  @GuardedBy("this")
  private ShardFacts facts(ClusterMap map, MapShard shard, PlacementRules rules) {
    Primary newest = primaries.get(shard.number());
    boolean isGone = newest == null || (map.isElastic() && !shard.isCopy(newest.node()));
    MapNode last = newest == null || isGone ? null : map.node(newest.node());
    NodeId lastId = last == null ? shard.preferred() : last.id();
    boolean isReported =
        newest != null && last != null && newest.isReported() && !words.containsKey(lastId);
    MapNode primary = node(map, isReported ? lastId : next(map, shard, lastId));
    List<ShardMember> standbys =
        shard.copies().stream()
            .filter(copy -> !copy.equals(primary.id()))
            .map(copy -> ShardMember.of(map, shard, node(map, copy)))
            .toList();
    List<ShardMember> readable = new ArrayList<>(standbys.size());
    for (ShardMember standby : standbys) {
      Word word = words.get(standby.node().id());
      if (word != null && word.served().copies().contains(shard.number())) {
        readable.add(standby);
      }
    }
    return new ShardFacts(
        shard,
        HexId.ofShard(map.clusterId(), shard.number()),
        newest == null ? 0 : newest.epoch(),
        ShardMember.of(map, shard, primary),
        standbys,
        readable,
        newest != null && last != null && serves(shard.number(), newest),
        isReported,
        unservedSinceNs(shard.number()),
        rules);
  }

  /// Since when a shard is not served, if it is not now.
  @GuardedBy("this")
  private long unservedSinceNs(int shard) {
    long nowNs = clock.monotonicNs();
    ShardFacts before = facts.shard(shard);
    long sinceNs = before == null ? nowNs : before.lastServedNs(nowNs);
    return openedNs - sinceNs > 0 ? openedNs : sinceNs;
  }

  /// Who serves a shard next, as things stand, if its last primary does no more.
  @GuardedBy("this")
  private NodeId next(ClusterMap map, MapShard shard, NodeId last) {
    Set<NodeId> heard = words.keySet();
    if (heard.contains(last)) {
      return last;
    }
    boolean hasMajority =
        ClusterFacts.isMajority(map, heard)
            || 2 * shard.members().stream().filter(heard::contains).count()
                > shard.members().size();
    return hasMajority
        ? shard.copies().stream().filter(heard::contains).findFirst().orElse(last)
        : last;
  }

  @GuardedBy("this")
  private boolean serves(int shard, Primary primary) {
    Word word = words.get(primary.node());
    return word != null && word.served().tenures().contains(new Tenure(shard, primary.epoch()));
  }

  /// A node that a map names: its rules say that it is there.
  private static MapNode node(ClusterMap map, NodeId id) {
    MapNode node = map.node(id);
    if (node == null) {
      throw new IllegalStateException("no node " + id + " in version " + map.version());
    }
    return node;
  }
}
