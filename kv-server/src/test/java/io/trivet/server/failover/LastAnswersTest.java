package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/// When a planned failover may go on.
final class LastAnswersTest {
  private final Permit permit = new Permit();
  private final CommitWatermark watermark = new CommitWatermark(0, permit);
  private final Clients clients = new Clients();
  private long end = 10;
  private Runnable afterLook = () -> {};
  private final LastAnswers answers = new LastAnswers(this::lookAtLog, watermark, permit, clients);

  private long lookAtLog() {
    long seen = end;
    afterLook.run();
    return seen;
  }

  /// Gives what was asked for so far when the test says so.
  private static final class Permit implements ReleasePermit {
    private long asked;
    private long given;

    @Override
    public long ask() {
      return ++asked;
    }

    @Override
    public boolean isGiven(long wanted) {
      return wanted <= given;
    }

    void give() {
      given = asked;
    }
  }

  /// Their commands end, and their event loops come round, when the test says so.
  private static final class Clients extends NoClients {
    private CompletableFuture<Object> commands = new CompletableFuture<>();
    private CompletableFuture<Object> round = new CompletableFuture<>();

    @Override
    public CompletionStage<?> finishCommands() {
      commands = new CompletableFuture<>();
      return commands;
    }

    @Override
    public CompletionStage<?> passLoops() {
      round = new CompletableFuture<>();
      return round;
    }

    @Override
    public CompletionStage<?> cut() {
      throw new AssertionError("nobody is cut");
    }
  }

  @Test
  void allHaveLeftWhenTheLogIsCommittedAndTheLoopsHaveComeRound() {
    answers.begin();
    watermark.advance(9);
    assertThat(answers.haveLeft()).as("in the middle of a command").isFalse();
    end = 11;
    clients.commands.complete(this);
    assertThat(answers.haveLeft()).isFalse();
    permit.give();
    watermark.advance(10);
    assertThat(answers.haveLeft()).as("before the commit").isFalse();
    clients.round.complete(this);
    watermark.advance(11);
    assertThat(answers.haveLeft()).as("their answers are on their way").isFalse();
    clients.round.complete(this);
    assertThat(answers.haveLeft()).isTrue();
  }

  /// An answer needs the word of a quorum that was asked after it was made.
  @Test
  void permissionIsAskedForWhenTheCommandsHaveEnded() {
    watermark.advance(10);
    answers.begin();
    permit.ask();
    assertThat(answers.haveLeft()).isFalse();
    permit.give();
    clients.commands.complete(this);
    assertThat(answers.haveLeft()).isFalse();
    clients.round.complete(this);
    assertThat(answers.haveLeft()).as("without a permission").isFalse();
    permit.give();
    assertThat(answers.haveLeft()).isFalse();
    clients.round.complete(this);
    assertThat(answers.haveLeft()).isTrue();
  }

  @Test
  void whatIsAppendedDuringALookIsAnsweredToo() {
    answers.begin();
    clients.commands.complete(this);
    watermark.advance(10);
    assertThat(answers.haveLeft()).isFalse();
    permit.give();
    assertThat(answers.haveLeft()).isFalse();
    afterLook =
        () -> {
          end = 11;
          clients.round.complete(this);
        };
    assertThat(answers.haveLeft()).isFalse();
    afterLook = () -> {};
    assertThat(answers.haveLeft()).as("its answer waits").isFalse();
    permit.give();
    watermark.advance(11);
    assertThat(answers.haveLeft()).isFalse();
    clients.round.complete(this);
    assertThat(answers.haveLeft()).isTrue();
  }
}
