package io.trivet.server.crossshard.protocol;

import io.trivet.raft.SlotRange;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// What the primaries of two shards say about transactions. [MessageCodec] defines the bytes.
///
/// Home has at most one [Execute] outstanding per attempt and shard, so the attempt's id and the
/// shard identify the request that a reply answers.
public sealed interface TransactionMessage {
  /// The size of its commands or its result; the other fields are small, or held by the attempt.
  default int payloadBytes() {
    return switch (this) {
      case Execute request -> request.step().commands().length();
      case Executed reply -> reply.result().length();
      case Confirmed reply -> reply.result().length();
      case Prepared reply -> reply.result().length();
      default -> 0;
    };
  }

  /// What a participant does after the step of an [Execute].
  ///
  /// Persistent: never change, never reuse. The ordinal is on the wire.
  enum Ending {
    /// It keeps its reservations and answers [Executed].
    HOLD,
    /// No step follows, but other shards may not have granted yet: a writer prepares, and a reader
    /// holds.
    PREPARE_OR_HOLD,
    /// All other shards have granted: a writer prepares, and a reader confirms (T5).
    PREPARE_OR_CONFIRM,
    /// All other shards have granted, and the attempt rolls back: it confirms, and drops its draft.
    CONFIRM,
    /// It prepares even if it has only read (ADR 0183). Needs peer version 4.
    PREPARE
  }

  /// Home asks a participant to reserve, check watches, execute and vote; each part is optional.
  ///
  /// @param isFirst whether it opens the branch; otherwise the branch must still exist
  /// @param mayWait whether the claims may queue (T4)
  /// @param slots those that home assumes the shard to own
  /// @param rulesId of the placement rules that home assumes, or `ANY_ID`
  record Execute(
      AttemptId attempt,
      boolean isFirst,
      boolean mayWait,
      SlotRange slots,
      long rulesId,
      List<Watch> watches,
      Step step,
      Ending ending)
      implements TransactionMessage {
    /// The same with another ending, if this one lets the participant vote.
    Execute insteadOfVote(Ending other) {
      return ending == Ending.PREPARE_OR_HOLD || ending == Ending.PREPARE_OR_CONFIRM
          ? new Execute(attempt, isFirst, mayWait, slots, rulesId, watches, step, other)
          : this;
    }
  }

  /// Home still runs the attempt.
  record Heartbeat(AttemptId attempt) implements TransactionMessage {}

  /// Home's decision is durable. Repeated until the writer answers [Finished].
  ///
  /// @param decision at or after the decision's frame
  record Commit(AttemptId attempt, LogPosition decision) implements TransactionMessage {}

  /// The attempt will never commit.
  ///
  /// @param mayHaveCommitted home has no decision, but may have lost one in a forced failover
  record Abort(AttemptId attempt, boolean mayHaveCommitted) implements TransactionMessage {}

  /// The participant has executed the step and keeps its reservations.
  record Executed(AttemptId attempt, int shard, Bytes result) implements TransactionMessage {}

  /// The participant held its reservations until it got the request, and has released them. What it
  /// has read is committed.
  record Confirmed(AttemptId attempt, int shard, Bytes result) implements TransactionMessage {}

  /// The participant's prepare record is durable.
  record Prepared(AttemptId attempt, LogPosition position, Bytes result)
      implements TransactionMessage {}

  /// The participant cannot do what was asked.
  record Refused(AttemptId attempt, Refusal refusal) implements TransactionMessage {}

  /// The answer to a [Heartbeat] while a request is in progress.
  record Working(AttemptId attempt, int shard) implements TransactionMessage {}

  /// The request waits for a reservation that another attempt has held for long. Home may abort and
  /// retry later, or go on waiting. Needs peer version 4.
  ///
  /// @param holderAgeMs how long the shard has known that attempt
  record Delayed(AttemptId attempt, long holderAgeMs) implements TransactionMessage {}

  /// A prepared participant asks for the outcome. Repeated until it gets [Commit] or [Abort].
  record Inquiry(AttemptId attempt) implements TransactionMessage {}

  /// A writer has durably applied these attempts, so it will never ask about them again (T11).
  ///
  /// @param position at or after the frames that applied them
  record Finished(LogPosition position, List<AttemptId> attempts) implements TransactionMessage {}

  /// Home asks for a [Changed] as soon as the key's token differs from this one. Repeated while
  /// clients wait for the key. It belongs to no attempt.
  record Await(int home, int database, Bytes key, long token) implements TransactionMessage {}

  /// The answer to an [Await]: the key may have changed, and now has this token.
  record Changed(int database, Bytes key, long token) implements TransactionMessage {}
}
