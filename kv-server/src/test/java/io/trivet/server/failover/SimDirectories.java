package io.trivet.server.failover;

import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.RosterEntry;
import io.trivet.server.cluster.host.MemberStore;
import io.trivet.server.cluster.host.StoredClone;
import io.trivet.server.cluster.host.StoredMember;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The members' directories on a simulated machine. It checks that nothing goes which its shard
/// still counts on (E7), and that a tombstone comes first (E8).
final class SimDirectories implements MemberStore {
  private final SimulatedCluster cluster;
  private final SimMachine machine;
  private final SortedSet<Integer> shards = new TreeSet<>();
  private final SortedMap<Integer, StoredMember> records = new TreeMap<>();
  private final Set<String> tombstones = new HashSet<>();
  private final SortedMap<Integer, SimClone> clones = new TreeMap<>();

  /// How many members and copies were deleted here.
  int deletions;

  SimDirectories(SimulatedCluster cluster, SimMachine machine) {
    this.cluster = cluster;
    this.machine = machine;
  }

  /// A member starts, and so has a directory.
  void create(int shard) {
    shards.add(shard);
  }

  /// The disk is lost.
  void wipe() {
    shards.clear();
    records.clear();
    tombstones.clear();
    clones.clear();
  }

  @Override
  public SortedMap<Integer, StoredMember> scan() {
    SortedMap<Integer, StoredMember> found = new TreeMap<>();
    for (int shard : shards) {
      found.put(shard, records.getOrDefault(shard, StoredMember.unrecorded(hasData(shard))));
    }
    return found;
  }

  /// Whether the member here was enlisted before the one that the entry names.
  boolean isOlderThan(int shard, RosterEntry entry) {
    StoredMember record = records.get(shard);
    return record != null && record.enlistedVersion() < entry.enlistedVersion();
  }

  boolean hasData(int shard) {
    return group(shard).copyOn(machine).member() != null;
  }

  /// Clones a copy into the directory of a child.
  SimClone beginClone(int child, SimServer source, SimRun host, int epoch) throws IOException {
    failSometimes();
    check(shards.contains(child) && !clones.containsKey(child), "%s cannot clone here", machine);
    SimClone clone = new SimClone(source, group(child).copyOn(machine), host, epoch);
    clones.put(child, clone);
    cluster.clones.put(clone.identity().incarnation().storageId(), clone);
    return clone;
  }

  @Override
  public @Nullable StoredClone findClone(int shard) {
    SimClone clone = clones.get(shard);
    return clone == null ? null : clone.identity();
  }

  @Override
  public void adoptClone(int shard, long endSequence) throws IOException {
    failSometimes();
    check(!group(shard).isDormant(), "E10: %s adopts a clone before the split", machine);
    group(shard).copyOn(machine).adopt(closedClone(shard).identity().incarnation(), endSequence);
    clones.remove(shard);
  }

  @Override
  public void discardClone(int shard) throws IOException {
    failSometimes();
    SimClone clone = closedClone(shard);
    GroupConfig child = group(shard).quorum.newest();
    Member inSync = child.inSync().find(machine.id);
    boolean isNeeded =
        child.epoch() == 0
            ? !group(shard).isDormant()
            : inSync != null && inSync.incarnation().isOnDiskOf(clone.identity().incarnation());
    check(!isNeeded, "E10: %s discards a clone that shard %d counts on", machine, shard);
    clone.isDiscarded = true;
    group(shard).copyOn(machine).replace();
    clones.remove(shard);
  }

  private SimClone closedClone(int shard) {
    SimClone clone = Objects.requireNonNull(clones.get(shard));
    check(!clone.isOpen(), "%s moves the files of an open clone", machine);
    return clone;
  }

  @Override
  public void write(int shard, StoredMember member) throws IOException {
    failSometimes();
    records.put(shard, member);
  }

  @Override
  public void clear(int shard, boolean keepsData) throws IOException {
    failSometimes();
    SimCopy copy = group(shard).copyOn(machine);
    check(!clones.containsKey(shard), "E10: %s clears a member that has a clone", machine);
    check(!copy.isRunning(), "%s deletes open data of shard %d", machine, shard);
    if (hasData(shard)) {
      Member last = Objects.requireNonNull(copy.member());
      check(
          !group(shard).quorum.newest().vouchesFor(last),
          "E7: %s deletes an in-sync copy of shard %d",
          machine,
          shard);
      deletions++;
    }
    copy.replace();
  }

  @Override
  public void addTombstone(String groupId, long rosterVersion) throws IOException {
    failSometimes();
    tombstones.add(groupId);
  }

  @Override
  public void delete(int shard, boolean keepsData) throws IOException {
    check(
        group(shard).isDormant() || tombstones.contains(group(shard).name),
        "E8: %s leaves no tombstone",
        machine);
    clear(shard, keepsData);
    shards.remove(shard);
    records.remove(shard);
    deletions++;
  }

  private void failSometimes() throws IOException {
    if (!cluster.machines.areFaultsOver() && cluster.world.chance(10)) {
      throw new IOException("No space left on device");
    }
  }

  private SimulatedGroup group(int shard) {
    return cluster.groups.get(shard - 1);
  }

  @Override
  public String toString() {
    return scan() + " clones " + clones.keySet();
  }
}
