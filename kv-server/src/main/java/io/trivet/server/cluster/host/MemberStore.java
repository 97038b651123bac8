package io.trivet.server.cluster.host;

import java.io.IOException;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The directories of a node's members. Each change is durable on return, and may be repeated after
/// a crash or a failure at any point.
///
/// Threads: any, but one at a time for each shard. Blocks on the disk.
public interface MemberStore {
  /// The members that have a directory, by shard. Finishes the deletions that a crash interrupted.
  SortedMap<Integer, StoredMember> scan() throws IOException;

  /// The clone in a member's directory, after [#scan]; null if there is none. One that no split can
  /// have named is deleted.
  @Nullable StoredClone findClone(int shard) throws IOException;

  /// Makes a member's closed clone its copy. The member has no data open.
  ///
  /// @param endSequence through which the clone has fsynced its WAL; 0 if that is unknown
  void adoptClone(int shard, long endSequence) throws IOException;

  /// Deletes a member's closed clone.
  void discardClone(int shard) throws IOException;

  /// Replaces a member's record.
  void write(int shard, StoredMember member) throws IOException;

  /// Removes the files of a member's copy, which is closed. Its vote and its record stay.
  ///
  /// @param keepsData whether they are set aside instead of deleted
  void clear(int shard, boolean keepsData) throws IOException;

  /// Records that this node has left a group, so that it never helps to bootstrap it again (E8).
  void addTombstone(String groupId, long rosterVersion) throws IOException;

  /// Removes the directory of a member that has stopped. A later [#scan] finds all of it or none.
  ///
  /// @param keepsData whether it is set aside instead of deleted
  void delete(int shard, boolean keepsData) throws IOException;
}
