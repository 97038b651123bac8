package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The Raft memberships in one member's snapshot and log, by log index.
///
/// The library's own callback cannot tell which membership is committed: it fires for the joint
/// entry of a change, and never for the final entry or for a change of the learners.
///
/// Threads: any; nothing blocks. Bounded: by the log.
final class MembershipHistory {
  private final ConcurrentNavigableMap<Long, Entry> entries = new ConcurrentSkipListMap<>();

  /// One membership.
  ///
  /// @param oldVoters those before a change that is in its joint phase; otherwise empty
  record Entry(long index, MemberSet members, List<PeerAddress> oldVoters) {
    /// Of a member that has stored nothing.
    static final Entry NONE = new Entry(0, MemberSet.EMPTY, List.of());

    boolean isJoint() {
      return !oldVoters.isEmpty();
    }
  }

  /// A log entry of any type is durable.
  void appended(LogEntry entry) {
    if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
      add(entry.getId().getIndex(), entry.getPeers(), entry.getLearners(), entry.getOldPeers());
    }
  }

  /// A snapshot is loaded.
  void restored(SnapshotMeta meta) {
    add(
        meta.getLastIncludedIndex(),
        parse(meta.getPeersList()),
        parse(meta.getLearnersList()),
        parse(meta.getOldPeersList()));
  }

  private void add(
      long index,
      List<PeerId> voters,
      @Nullable List<PeerId> learners,
      @Nullable List<PeerId> oldVoters) {
    MemberSet members = new MemberSet(PeerAddress.of(voters), PeerAddress.of(learners));
    entries.put(index, new Entry(index, members, PeerAddress.of(oldVoters)));
  }

  private static List<PeerId> parse(List<String> peers) {
    return peers.stream().map(PeerId::parsePeer).toList();
  }

  /// The log has lost the entries after this one.
  void truncateAfter(long lastKept) {
    entries.tailMap(lastKept, false).clear();
  }

  /// The log has lost the entries before this one; the membership in force before it is kept.
  void pruneBefore(long firstKept) {
    entries.headMap(at(firstKept - 1).index(), false).clear();
  }

  /// The membership in force at a log index.
  Entry at(long index) {
    Map.Entry<Long, Entry> found = entries.floorEntry(index);
    return found == null ? Entry.NONE : found.getValue();
  }

  /// The newest membership, committed or not.
  Entry newest() {
    return at(Long.MAX_VALUE);
  }

  /// Whether a completed change names that generation of a member. A leader appends the final entry
  /// only after the joint one is committed, so no later leader undoes the admission of a voter.
  boolean hasAdmitted(PeerAddress member) {
    return entries.values().stream()
        .anyMatch(entry -> !entry.isJoint() && entry.members().contains(member));
  }
}
