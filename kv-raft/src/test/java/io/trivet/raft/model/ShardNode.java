package io.trivet.raft.model;

import static io.trivet.raft.model.ModelNode.mix;

import io.trivet.raft.AckLevel;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.model.Interner.Ref;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What one node stores and knows of one shard, whether it is a member or not. Copied for every
/// step.
final class ShardNode implements Cloneable {
  static final int MAX_NODES = 5;

  private static final int NEVER = -1;
  private static final int SECOND_DISK = 512;
  private static final Ack[] NO_ACKS = new Ack[MAX_NODES];

  final int index;
  final NodeId id;

  // The machine.
  boolean isDown;
  boolean isWiped;
  private int boot;

  // The data directory. The versions outlive a deletion, like a tombstone.
  boolean hasCopy;
  int copyVersion = NEVER;
  private int storage;
  ModelLog log = ModelLog.EMPTY;
  int synced;
  EpochFence fence = EpochFence.OPEN;

  /// The parent epoch in which this clone was made; 0 for an ordinary copy.
  int cloneEpoch;

  int cloneChild;

  // The Raft directory; only followed in the parent.
  boolean hasVote;
  int enlistedVersion = NEVER;

  // The process.
  Member member;
  Ref<GroupConfig> view;
  Ref<ShardIntent> intent;
  int nominatedEpoch;
  boolean isNominatedOnReleased;
  @Nullable Ref<PrimaryTenure> tenure;
  boolean hasLeaseExpired;
  int committed;

  /// The epoch of the primary that it follows; 0 if none.
  int session;

  /// As primary, by the standby's index. Shared between states, so never changed in place.
  private Ack[] acks = NO_ACKS;

  ShardNode(int index, Ref<GroupConfig> view, Ref<ShardIntent> intent) {
    this.index = index;
    this.id = idOf(index);
    this.view = view;
    this.intent = intent;
    this.member = identify();
  }

  /// The last thing that a standby told its primary. It outlives the session.
  record Ack(Member member, int copyVersion, int written, int synced) {
    int held(AckLevel level) {
      return level == AckLevel.SYNCED ? synced : written;
    }
  }

  static NodeId idOf(int index) {
    return new NodeId(String.valueOf((char) ('a' + index)));
  }

  static int indexOf(NodeId id) {
    return id.text().charAt(0) - 'a';
  }

  ShardNode copy() {
    try {
      return (ShardNode) clone();
    } catch (CloneNotSupportedException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /// Whether it runs with a copy that takes part in the shard.
  boolean isCopy() {
    return hasCopy && cloneEpoch == 0 && !isDown;
  }

  /// Whether it takes itself for the primary and has not given its epoch up.
  boolean isPrimary() {
    return tenure != null && !tenure.value().isStopped();
  }

  int epoch() {
    return tenure == null ? 0 : tenure.value().epoch();
  }

  /// Whether the entry of an in-sync set or a split record names this copy, on any boot.
  boolean isStorageOf(@Nullable Member entry) {
    return hasCopy && entry != null && entry.incarnation().isOnDiskOf(member.incarnation());
  }

  /// Creates an empty copy.
  ///
  /// @param tag tells it from the other copies that this disk ever has
  void createCopy(int version, int tag) {
    hasCopy = true;
    copyVersion = version;
    storage = 1 + tag + (isWiped ? SECOND_DISK : 0);
    member = identify();
  }

  void deleteCopy() {
    hasCopy = false;
    storage = 0;
    log = ModelLog.EMPTY;
    synced = 0;
    member = identify();
    stop();
  }

  /// Deletes a copy or a clone and leaves no trace of it.
  void forgetCopy() {
    deleteCopy();
    copyVersion = NEVER;
    cloneEpoch = 0;
    cloneChild = 0;
  }

  void losePower() {
    boot++;
    log = log.first(synced);
    member = identify();
  }

  /// Ends whatever the process does in this shard.
  void stop() {
    nominatedEpoch = 0;
    isNominatedOnReleased = false;
    session = 0;
    endTenure();
  }

  void endTenure() {
    tenure = null;
    hasLeaseExpired = false;
    committed = 0;
    acks = NO_ACKS;
  }

  @Nullable Ack ackOf(int standby) {
    return acks[standby];
  }

  void setAck(int standby, @Nullable Ack ack) {
    acks = acks.clone();
    acks[standby] = ack;
  }

  /// As primary: the [io.trivet.raft.group.Progress] of its members.
  long held(Member of, AckLevel level) {
    if (of.node().equals(id)) {
      return level == AckLevel.SYNCED ? synced : log.length();
    }
    Ack ack = acks[indexOf(of.node())];
    return ack != null && ack.member().equals(of) ? ack.held(level) : 0;
  }

  LogPosition position(long sequence) {
    return new LogPosition(log.lineage().epochOf(sequence), sequence);
  }

  private Member identify() {
    return new Member(id, new Incarnation(new UUID(storage, index), new UUID(boot, index)));
  }

  /// Covers all that [#held] depends on.
  long progressFingerprint() {
    long hash = mix(1, log.length() | (synced << 4));
    for (int i = 0; i < acks.length; i++) {
      Ack ack = acks[i];
      if (ack != null) {
        Incarnation of = ack.member().incarnation();
        long identity =
            (of.storageId().getMostSignificantBits() << 4) | of.bootId().getMostSignificantBits();
        int held = i | (ack.written() << 4) | (ack.synced() << 8) | (ack.copyVersion() << 12);
        hash = mix(hash, held | (identity << 32));
      }
    }
    return hash;
  }

  long fingerprint(long seed) {
    int flags =
        (isDown ? 1 : 0)
            | (isWiped ? 2 : 0)
            | (hasVote ? 4 : 0)
            | (isNominatedOnReleased ? 8 : 0)
            | (hasLeaseExpired ? 16 : 0);
    ConfigVersion nominatedOn = fence.nominatedOn();
    long nomination = nominatedOn == null ? 0 : nominatedOn.version() + 1;
    int versions = (copyVersion + 1) | ((enlistedVersion + 1) << 8) | (fence.promisedEpoch() << 16);
    int epochs = session | (nominatedEpoch << 8) | (cloneEpoch << 16) | (cloneChild << 24);
    long hash = mix(seed, flags | (boot << 8) | (storage << 12) | ((long) versions << 32));
    hash = mix(hash, log.code() | ((long) epochs << 32));
    hash = mix(hash, view.id() | ((long) intent.id() << 32));
    hash = mix(hash, (tenure == null ? 0 : tenure.id()) | (nomination << 32));
    return mix(mix(hash, committed), progressFingerprint());
  }

  @Override
  public String toString() {
    return id
        + (isDown ? " down" : "")
        + (hasVote ? " votes" : "")
        + (hasCopy ? (cloneEpoch == 0 ? " copy " + copyVersion : " clone") + " " + log : "")
        + (synced < log.length() ? " synced " + synced : "")
        + (tenure == null ? "" : (isPrimary() ? " primary of " : " stopped in ") + epoch())
        + (session == 0 ? "" : " follows " + session);
  }
}
