package io.trivet.server.cluster.host;

import org.jspecify.annotations.Nullable;

/// What a host does next for one shard; the result of [MemberDiff] and [CloneRule].
sealed interface MemberStep {
  /// Nothing.
  record Rest() implements MemberStep {}

  /// Starts the member.
  ///
  /// @param stored what its directory is taken to hold from now on
  record Start(MemberSpec spec, StoredMember stored) implements MemberStep {}

  /// Tells the running member of other addresses or another intent.
  record Update(MemberSpec spec) implements MemberStep {}

  /// Closes the member's data and port and opens them anew; its vote goes on (E12).
  record Reopen(MemberSpec spec) implements MemberStep {}

  /// Writes the member's record.
  record Store(StoredMember next) implements MemberStep {}

  /// Removes the files of a copy that is closed, and then writes the member's record.
  ///
  /// @param keepsData whether they are set aside instead of deleted
  record Clear(boolean keepsData, StoredMember next) implements MemberStep {}

  /// Writes the tombstone, stops the member and deletes its directory, in this order (E8).
  ///
  /// @param groupId null for a child that never had a roster, and so needs no tombstone
  /// @param rosterVersion that dropped the member
  /// @param keepsData whether its copy is set aside instead of deleted
  record Retire(@Nullable String groupId, long rosterVersion, boolean keepsData)
      implements MemberStep {}

  /// Clones this node's copy of the parent into the directory of a pending child.
  ///
  /// @param epoch the parent's
  record BeginClone(int parent, int epoch) implements MemberStep {}

  /// Closes the member's clone and makes it the member's copy.
  ///
  /// @param endSequence of the split; 0 if its record was not seen
  record AdoptClone(long endSequence) implements MemberStep {}

  /// Closes the member's clone and deletes it.
  record DiscardClone() implements MemberStep {}
}
