package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapShard.Versions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A draft of the next map. Any number of changes go into one version, because a map is committed
/// whole. It checks nothing: [MapMachine] does.
///
/// Threads: confined to its caller.
public final class MapEdit {
  private final String clusterId;
  private final long version;
  private final Map<NodeId, MapNode> nodes = new LinkedHashMap<>();
  private final List<RemovedNode> removed;
  private final SortedMap<Integer, MapShard> shards = new TreeMap<>();
  private final List<FreedPort> freedPorts;
  private final SortedMap<Integer, Move> repairs = new TreeMap<>();
  private final SortedMap<String, String> settings;
  private boolean isElastic;
  private List<NodeId> keepers;
  private List<NodeId> wantedKeepers;
  private int copies;
  private int lastShard;
  private @Nullable Operation operation;

  MapEdit(ClusterMap base, long version) {
    this.clusterId = base.clusterId();
    this.version = version;
    base.nodes().forEach(node -> nodes.put(node.id(), node));
    this.removed = new ArrayList<>(base.removed());
    base.allShards().forEach(shard -> shards.put(shard.number(), shard));
    this.freedPorts = new ArrayList<>(base.freedPorts());
    base.repairs().forEach(move -> repairs.put(move.shard(), move));
    this.settings = new TreeMap<>(base.settings());
    this.isElastic = base.isElastic();
    this.keepers = base.keepers();
    this.wantedKeepers = base.wantedKeepers();
    this.copies = base.copies();
    this.lastShard = base.lastShard();
    this.operation = base.operation();
  }

  /// The map as drafted so far.
  public ClusterMap build() {
    return new ClusterMap(
        clusterId,
        version,
        isElastic,
        keepers,
        wantedKeepers,
        List.copyOf(nodes.values()),
        removed,
        copies,
        lastShard,
        shards.values().stream().filter(shard -> !shard.isChild()).toList(),
        shards.values().stream().filter(MapShard::isChild).toList(),
        freedPorts,
        List.copyOf(repairs.values()),
        operation,
        settings);
  }

  /// Sets a shared directive.
  public MapEdit setting(String name, String value) {
    settings.put(name, value);
    return this;
  }

  /// Adds a node, or replaces the one of its name.
  public MapEdit put(MapNode node) {
    nodes.put(node.id(), node);
    return this;
  }

  /// Adds a shard, or replaces the one of its number, as it is.
  public MapEdit put(MapShard shard) {
    shards.put(shard.number(), shard);
    lastShard = Math.max(lastShard, shard.number());
    return this;
  }

  /// Replaces a shard whose intent changes with this version.
  public MapEdit intend(MapShard shard) {
    Versions old = shard.versions();
    return put(
        shard.withVersions(new Versions(version, old.reported(), old.roster(), old.preferred())));
  }

  /// Gives a child that is bootstrapped the slots that its parent has kept for it.
  public MapEdit activate(MapShard child) {
    MapShard parent = shard(child.parent());
    SlotRange lower = new SlotRange(parent.range().first(), child.range().first() - 1);
    return put(child.withState(MapShard.State.ACTIVE)).intend(parent.withRange(lower));
  }

  /// Changes to format 2. A node that has no block of ports gets those that format 1 implies, since
  /// no others may be published.
  public MapEdit elastic() {
    isElastic = true;
    nodes.replaceAll((_, node) -> node.shardPorts() == 0 ? node.withShardPorts(lastShard) : node);
    return this;
  }

  /// Records who votes on the map.
  public MapEdit keepers(Collection<NodeId> actual) {
    keepers = inNodeOrder(actual);
    return this;
  }

  /// Says who should vote on the map.
  public MapEdit wantedKeepers(Collection<NodeId> wanted) {
    wantedKeepers = inNodeOrder(wanted);
    return this;
  }

  private List<NodeId> inNodeOrder(Collection<NodeId> chosen) {
    return nodes.keySet().stream().filter(chosen::contains).toList();
  }

  /// Removes a node that no shard and no list of keepers names.
  public MapEdit remove(NodeId id) {
    removed.add(new RemovedNode(id, node(id).peer()));
    nodes.remove(id);
    freedPorts.removeIf(port -> port.node().equals(id));
    return this;
  }

  long version() {
    return version;
  }

  MapNode node(NodeId id) {
    return Objects.requireNonNull(nodes.get(id), id.text());
  }

  boolean hasNode(NodeId id) {
    return nodes.containsKey(id);
  }

  List<MapNode> nodes() {
    return List.copyOf(nodes.values());
  }

  MapShard shard(int number) {
    return Objects.requireNonNull(shards.get(number));
  }

  boolean hasShard(int number) {
    return shards.containsKey(number);
  }

  /// Children included, by number.
  List<MapShard> shards() {
    return List.copyOf(shards.values());
  }

  @Nullable MapShard childOf(int parent) {
    for (MapShard shard : shards.tailMap(parent).values()) {
      if (shard.parent() == parent) {
        return shard;
      }
    }
    return null;
  }

  void dropShard(int number) {
    shards.remove(number);
  }

  int lastShard() {
    return lastShard;
  }

  /// Empty if primaries prefer no zone.
  String primaryZone() {
    return ClusterMap.directive(settings, ClusterMap.PRIMARY_ZONE);
  }

  /// Keeps new shards from getting the numbers up to `last`.
  void reserveShards(int last) {
    lastShard = Math.max(lastShard, last);
  }

  void copies(int count) {
    copies = count;
  }

  List<FreedPort> freedPorts() {
    return Collections.unmodifiableList(freedPorts);
  }

  void quarantine(FreedPort port) {
    freedPorts.add(port);
  }

  void releasePorts(Predicate<FreedPort> isReleased) {
    freedPorts.removeIf(isReleased);
  }

  @Nullable Move repair(int shard) {
    return repairs.get(shard);
  }

  void beginRepair(Move move) {
    repairs.put(move.shard(), move);
  }

  void endRepair(int shard) {
    repairs.remove(shard);
  }

  @Nullable Operation openOperation() {
    return operation != null && operation.isOpen() ? operation : null;
  }

  void operation(@Nullable Operation next) {
    operation = next;
  }
}
