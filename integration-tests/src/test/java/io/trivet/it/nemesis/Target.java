package io.trivet.it.nemesis;

import io.trivet.it.history.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The processes of a run.
///
/// Threads: the test thread; any for the questions about shards.
public interface Target extends AutoCloseable {

  /// As the ledger calls it.
  String name();

  /// In the order of their numbers.
  List<Member> members();

  /// The numbers of the members that are to serve a shard, or with 0 anything. Those that a fault
  /// has hit are among them; spare, lost and removed nodes are not.
  default List<Integer> hosts(int shard) {
    return members().stream().map(Member::number).toList();
  }

  /// How far above its own port a member serves a shard.
  default int portOffset(int member, int shard) {
    return shard;
  }

  /// How many copies of a shard are in sync when it is healthy.
  default int copies(int shard) {
    return 2;
  }

  /// Whether its shape lets it survive the loss of any one member, provided that it is healthy.
  default boolean isRedundant() {
    return true;
  }

  /// Whether its members and shards change during a run.
  default boolean isElastic() {
    return false;
  }

  /// What clients must log in with; empty for nothing.
  default String password() {
    return "";
  }

  /// Its nodes, for the faults that depend on their configuration.
  ///
  /// @throws IllegalStateException if it is no Trivet
  default TrivetNodes nodes() {
    throw new IllegalStateException(name() + " is no Trivet");
  }

  /// Starts all. The clients will see when it serves.
  void start() throws InterruptedException;

  /// The numbers of its shards, from 1 on. Shard 0 is a whole target: a node or a group.
  default List<Integer> shards() {
    return List.of(0);
  }

  /// The numbers of the shards that are being split off.
  default List<Integer> children() {
    return List.of();
  }

  /// The shard that has a key, or the child that is to get it.
  default int shard(String key) {
    return 0;
  }

  /// Undoes all that was done to the members. Returns at once, unless one needs more than a start.
  default void heal() throws InterruptedException {
    members().forEach(Member::heal);
  }

  /// Whether it is a group that is whole again by itself when all faults are over.
  default boolean isGroup() {
    return false;
  }

  /// What clients can ask of it.
  default Set<Workload> workloads() {
    return EnumSet.allOf(Workload.class);
  }

  @Override
  default void close() {
    members().forEach(Member::close);
  }
}
