package io.trivet.raft.map;

import java.util.List;
import java.util.stream.Stream;

/// An operator's request and its progress. The map keeps the last one after it has ended, so that a
/// waiting command learns how.
///
/// @param id the version of the map that opened it
/// @param requestedBy one line that names the user
/// @param startedEpochMs by the wall clock
/// @param running moves that are part of their shard's intent, at most one per shard
/// @param queued moves that have not started; those of one shard run in this order
/// @param doneBytes of the completed moves
public record Operation(
    long id,
    Goal goal,
    String requestedBy,
    long startedEpochMs,
    Status status,
    List<Move> running,
    List<Move> queued,
    int doneMoves,
    long doneBytes) {

  /// The lower-case names are persistent: never change, never reuse.
  public enum Status {
    RUNNING,
    DONE,
    CANCELLED
  }

  public Operation {
    running = List.copyOf(running);
    queued = List.copyOf(queued);
  }

  /// Whether it has not ended.
  public boolean isOpen() {
    return status == Status.RUNNING;
  }

  /// Completed, running and queued moves.
  public int totalMoves() {
    return doneMoves + running.size() + queued.size();
  }

  /// The bytes of [#totalMoves].
  public long totalBytes() {
    return doneBytes
        + Stream.concat(running.stream(), queued.stream()).mapToLong(Move::bytes).sum();
  }

  /// With other open moves.
  Operation withMoves(List<Move> nowRunning, List<Move> nowQueued) {
    return new Operation(
        id, goal, requestedBy, startedEpochMs, status, nowRunning, nowQueued, doneMoves, doneBytes);
  }

  /// After a running move has completed.
  Operation completed(Move move) {
    return new Operation(
        id,
        goal,
        requestedBy,
        startedEpochMs,
        status,
        running.stream().filter(each -> !each.equals(move)).toList(),
        queued,
        doneMoves + 1,
        doneBytes + move.bytes());
  }

  /// After a running move was aborted: it is the next of its shard again.
  Operation requeued(Move move) {
    return withMoves(
        running.stream().filter(each -> !each.equals(move)).toList(),
        Stream.concat(Stream.of(move), queued.stream()).toList());
  }

  /// After its end.
  Operation ended(Status how) {
    return new Operation(
        id, goal, requestedBy, startedEpochMs, how, List.of(), List.of(), doneMoves, doneBytes);
  }
}
