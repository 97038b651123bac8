package io.trivet.server.failover;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tells when everybody is answered whose command was under way when others like it began to be
/// held back.
///
/// All of them have to end, on event loops and on workers. Then their answers may leave when all of
/// the log is committed and the role lets them, as it is asked only then; and they have left when
/// the event loops have come round, and nothing was appended meanwhile.
///
/// Threads: the group's.
final class LastAnswers {
  private static final long UNKNOWN = -1;

  private final LongSupplier endOfLog;
  private final CommitWatermark watermark;
  private final ReleasePermit permit;
  private final GroupClients clients;
  private long end = UNKNOWN;
  private long endOfCommands = UNKNOWN;
  private long asked;
  private CompletableFuture<?> commands = new CompletableFuture<>();
  private @Nullable CompletableFuture<?> round;

  LastAnswers(
      LongSupplier endOfLog,
      CommitWatermark watermark,
      ReleasePermit permit,
      GroupClients clients) {
    this.endOfLog = endOfLog;
    this.watermark = watermark;
    this.permit = permit;
    this.clients = clients;
  }

  /// Commands are held from now on.
  void begin() {
    commands = clients.finishCommands().toCompletableFuture();
    end = UNKNOWN;
    endOfCommands = UNKNOWN;
  }

  /// Whether those commands have ended, and what they appended is committed and lies within
  /// `sequence`. Unlike [#haveLeft] it comes true while others append. To be asked again and again.
  boolean areCommittedWithin(long sequence) {
    if (endOfCommands == UNKNOWN && commands.isDone()) {
      endOfCommands = endOfLog.getAsLong();
    }
    return endOfCommands != UNKNOWN
        && Math.min(sequence, watermark.committedSequence()) >= endOfCommands;
  }

  /// Whether all have left. To be asked again and again.
  boolean haveLeft() {
    if (!commands.isDone()) {
      return false;
    }
    boolean isRoundOver = round != null && round.isDone(); // first: something may append until then
    long last = endOfLog.getAsLong();
    if (last != end) {
      end = last;
      asked = permit.ask();
      round = null;
      isRoundOver = false;
    }
    boolean mayLeave = watermark.committedSequence() >= end && permit.isGiven(asked);
    if (mayLeave && round == null) {
      round = clients.passLoops().toCompletableFuture();
    }
    return mayLeave && isRoundOver;
  }
}
