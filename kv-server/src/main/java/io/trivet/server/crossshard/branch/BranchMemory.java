package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestBudget.Verdict;
import org.jspecify.annotations.Nullable;

/// Charges one branch to its node's [RequestBudget]: its claims, its draft and its current step.
///
/// Threads: the shard's, or the worker that runs the step.
final class BranchMemory {
  /// A claimed key in the message, the participant, the reservation, its table and a step's scope.
  static final int CLAIM_BYTES = 384;

  /// A decoded operation and its result.
  private static final int OPERATION_BYTES = 200;

  /// On its way through messages, records and frames, a draft exists in up to so many copies.
  private static final int DRAFT_COPIES = 8;

  private static final int MESSAGE_COPIES = 4;
  private static final long MAX_DRAFT_BYTES = 256L << 20;

  private final RequestBudget.Account account;
  private final Draft draft;
  private final ChunkSteps chunks;
  private long claimBytes;
  private long operationBytes;
  private long messageBytes;

  BranchMemory(RequestBudget budget, AttemptId attempt, Draft draft, ChunkSteps chunks) {
    this.account = budget.newAccount();
    this.draft = draft;
    this.chunks = chunks;
    account.belongTo(attempt);
  }

  /// The size of a draft or an exported value that would take the whole budget.
  static long maxDraftBytes(RequestBudget budget) {
    return Math.min(MAX_DRAFT_BYTES, budget.limitBytes() / DRAFT_COPIES);
  }

  /// What a verdict means for the attempt; null if it can go on.
  static @Nullable Refusal refusal(Verdict verdict) {
    return switch (verdict) {
      case GRANTED -> null;
      case CONTENDED -> new Outcome.HeapShort();
      case TOO_LARGE -> new Outcome.TooLarge();
    };
  }

  /// The branch has at least so many bytes of claims. Its last step is over.
  Verdict holdClaims(long bytes) {
    claimBytes = Math.max(claimBytes, bytes);
    return holdStep(0, 0);
  }

  /// A step replaces the one before.
  Verdict holdStep(long commandBytes, int operations) {
    operationBytes = (long) OPERATION_BYTES * operations;
    messageBytes = commandBytes;
    return account.tryHold(bytes());
  }

  /// The step's results have reached this size, and the draft may have grown.
  Verdict holdResults(long bytes) {
    messageBytes = Math.max(messageBytes, bytes);
    return account.tryHold(bytes());
  }

  /// A prepared transaction cannot be refused (T10).
  void holdRestored(long claims) {
    claimBytes = claims;
    account.hold(bytes());
  }

  private long bytes() {
    return claimBytes
        + operationBytes
        + chunks.heapBytes()
        + Math.max(DRAFT_COPIES * draft.bytes(), MESSAGE_COPIES * messageBytes);
  }

  void release() {
    account.hold(0);
  }
}
