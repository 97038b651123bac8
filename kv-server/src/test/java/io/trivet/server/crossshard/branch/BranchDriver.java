package io.trivet.server.crossshard.branch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.host.DraftBranch;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Drives one branch of a [NodeFixture] as the commit protocol would.
final class BranchDriver {
  static final int HOME = 7;
  static final AttemptId ATTEMPT = new AttemptId(HOME, 1, 1);

  private static final int MAX_SETTLES = 200;

  final LocalBranch branch;
  private final NodeFixture node;

  /// The end of the latest call, or null while that waits.
  private @Nullable Object outcome;

  BranchDriver(NodeFixture node, LocalBranch branch) {
    this.node = node;
    this.branch = branch;
  }

  static Claim exclusive(String key) {
    return new Claim.Key(0, Bytes.utf8(key), true);
  }

  static Claim shared(String key) {
    return new Claim.Key(0, Bytes.utf8(key), false);
  }

  /// True if it is granted, a refusal, or null while it waits.
  @Nullable Object reserve(boolean mayWait, List<Watch> watches, Claim... claims) {
    outcome = null;
    branch.reserve(List.of(claims), watches, mayWait, () -> outcome = true, this::refused);
    return outcome();
  }

  /// Reserves claims that must be free; returns this.
  BranchDriver hold(Claim... claims) {
    assertThat(reserve(false, List.of(), claims)).isEqualTo(true);
    return this;
  }

  private void refused(Refusal refusal) {
    outcome = refusal;
  }

  /// Lets the node run, and returns the end of the latest call, or null.
  @Nullable Object outcome() {
    for (int i = 0; i < MAX_SETTLES && outcome == null; i++) {
      node.settle();
    }
    return outcome;
  }

  /// Starts a step; returns its result, a refusal, or null while it waits.
  @Nullable Object attempt(StepBuilder step) {
    outcome = null;
    branch.execute(
        step.build().commands(), result -> outcome = StepResult.decode(result), this::refused);
    return outcome();
  }

  /// Executes a step that must succeed.
  StepResult execute(StepBuilder step) {
    Object result = attempt(step);
    assertThat(result).isInstanceOf(StepResult.class);
    return (StepResult) result;
  }

  /// A step of commands in database 0, whose arguments are separated by spaces.
  StepBuilder step(Caller caller, String... commands) {
    StepBuilder step = new StepBuilder(caller);
    for (String command : commands) {
      Request request = Request.of(command.split(" "));
      step.run(0, node.commands().find(request).name(), request);
    }
    return step;
  }

  /// Applies the draft in one frame, loading what that needs; returns its sequence, or 0.
  long apply() {
    return applyBatch(DraftBatches.UNLIMITED);
  }

  /// The same for the next batch.
  long applyBatch(long maxBytes) {
    DraftBatches batches = ((DraftBranch) branch).batches();
    while (true) {
      try {
        long sequence = node.frames().commit(txn -> batches.applyNext(txn, maxBytes));
        batches.advance();
        return sequence;
      } catch (ColdMissException miss) {
        node.frames().load(miss.keys(), failure -> assertThat(failure).isNull());
        node.settle();
      }
    }
  }

  /// Applies the draft and releases the branch.
  void finish() {
    apply();
    branch.release();
    node.settle();
  }

  /// Executes commands in one step; returns the last reply.
  Reply run(String... commands) {
    return execute(step(Caller.PLAIN, commands)).reply(commands.length - 1);
  }
}
