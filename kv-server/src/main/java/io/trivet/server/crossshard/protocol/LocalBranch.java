package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The reservations and the draft of one attempt on this shard (T2, T3).
///
/// At most one [#reserve] or [#execute] is in progress. Each calls exactly one of its callbacks,
/// within the call or later, unless the branch is released first.
///
/// Threads: calls and callbacks are on the shard's thread.
public interface LocalBranch {
  /// For [#markOverdue].
  int NOT_OVERDUE = -1;

  /// Reserves all claims at one instant or none, and then checks the watches.
  ///
  /// A branch never conflicts with itself, and may upgrade a shared claim. Its first call does not
  /// overtake a conflicting waiter; later calls consider only holders. The first grant freezes the
  /// branch's clock, and keys that are due by then are deleted before they are granted (I30). After
  /// a call that may wait, and no step, the next call reads the clock again.
  ///
  /// @param watches of this epoch; their keys are among the claims
  /// @param mayWait whether to queue, first come first served; true only in the first call (T4)
  /// @param refused gets [Refusal.Conflict] unless it may wait, [Outcome.WatchFailed], or
  ///   [Outcome.ShardDown] if a conflicting holder is or becomes [overdue][#markOverdue]
  void reserve(
      List<Claim> claims,
      List<Watch> watches,
      boolean mayWait,
      Runnable granted,
      Consumer<Refusal> refused);

  /// Runs [Step#commands] on the reserved keys as the draft has left them, and adds their effects
  /// to the draft. A command's error is part of the result.
  void execute(Bytes commands, Consumer<Bytes> result, Consumer<Refusal> refused);

  /// The size of [#draft]; 0 exactly if the steps have changed nothing.
  long draftBytes();

  /// The pending effects and events, for [ShardBranches#restore].
  Bytes draft();

  /// The sequence that must be committed before anything that the branch has read is revealed.
  long readSequence();

  /// Until [#secureRoom], commands that list or count keys need not wait for this branch. They see
  /// the keys as they were before it.
  void allowScans();

  /// Sets aside the memory and WAL space to log the attempt's record and to apply the draft (T10).
  ///
  /// @return null on success
  @Nullable Refusal secureRoom();

  /// Whether frames have applied some of the draft, and further ones must apply the rest (T14).
  boolean isPartlyApplied();

  /// Its finish takes further frames. Commands that wait for the whole shard must not delay others
  /// meanwhile (ADR 0126).
  void markFinishing();

  /// For a restored branch: skips what the frames of an earlier epoch have applied.
  void resumeAt(long position);

  /// While a branch is overdue, commands that need its keys get SHARDDOWN instead of waiting, and
  /// so do those that already wait.
  ///
  /// @param shard the one that keeps the attempt from ending; [#NOT_OVERDUE] removes the mark
  void markOverdue(int shard);

  /// Ends any wait or step, and frees the reservations, the draft and the room. The last call.
  void release();
}
