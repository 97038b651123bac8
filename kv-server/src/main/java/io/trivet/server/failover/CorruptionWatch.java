package io.trivet.server.failover;

import io.trivet.raft.Cadence;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.view.FailoverControl;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogPin;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a corrupt copy that is open out of service, as soon as the group can do without it. A
/// primary hands over to its standby; a standby that hears its primary asks to be removed from the
/// in-sync set and closes its data, and [ExclusionWatch] goes on from there. The last copy keeps
/// serving what is readable.
///
/// A corrupt checkpoint cannot be the source of a full resync, so the other copy could catch up
/// only from the WAL. The WAL is therefore pinned while the copy is corrupt, and from when it
/// becomes the only in-sync copy until a scrub pass has found it sound. The pin gives way to a full
/// disk.
///
/// Threads: the group's, but for [#cannotGoOn].
final class CorruptionWatch {

  private static final Logger LOG = LoggerFactory.getLogger(CorruptionWatch.class);

  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long HANDS_OVER_WITHIN_MS = 2_000;

  /// A failed attempt has held writes back, so the next one waits.
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

  /// If both copies are corrupt, the one that handed over has withdrawn by then, and does not get
  /// the role back.
  private static final long SERVES_FIRST_NS = TimeUnit.SECONDS.toNanos(2);

  /// A standby acknowledges for so long at most while its primary removes it. Less than the above.
  private static final long LEAVES_WITHIN_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long LEAVE_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long REMINDER_NS = TimeUnit.MINUTES.toNanos(1);

  private final CopyHealth health;
  private final GroupLog log;
  private final AgentScheduler group;
  private final BooleanSupplier isServing;
  private final BooleanSupplier hearsPrimary;
  private final BooleanSupplier asksToLeave;
  private final FailoverControl failover;
  private final Runnable restart;
  private @Nullable LogPin pin;
  private long attemptNs;
  private long reminderNs;
  private boolean hasAttempted;
  private boolean isOver;
  private boolean hasConfig;
  private boolean isLastCopy;

  /// @param asksToLeave asks the primary to remove this copy from the in-sync set; false if that is
  ///   done, or the primary cannot be asked
  /// @param restart has the member restart, without waiting for that
  CorruptionWatch(
      CopyHealth health,
      GroupLog log,
      AgentScheduler group,
      BooleanSupplier isServing,
      BooleanSupplier hearsPrimary,
      BooleanSupplier asksToLeave,
      FailoverControl failover,
      Runnable restart) {
    this.health = health;
    this.log = log;
    this.group = group;
    this.isServing = isServing;
    this.hearsPrimary = hearsPrimary;
    this.asksToLeave = asksToLeave;
    this.failover = failover;
    this.restart = restart;
    this.attemptNs = group.nowNs() + SERVES_FIRST_NS;
    this.reminderNs = group.nowNs();
    keepLog();
  }

  /// A newer configuration is committed.
  ///
  /// @param isAlone whether this is the only in-sync copy of a group that has another copy
  void observed(boolean isAlone) {
    if (isAlone && !isLastCopy) {
      health.requestScrub();
    }
    hasConfig = true;
    isLastCopy = isAlone;
    keepLog();
  }

  /// Looks now, and from now on.
  void look() {
    long nowNs = group.nowNs();
    if (!isServing.getAsBoolean()) {
      attemptNs = nowNs + SERVES_FIRST_NS;
      hasAttempted = false;
    }
    boolean isCorrupt = health.state() == CopyHealth.State.CORRUPT;
    keepLog();
    if (!isOver && isCorrupt) {
      if (isServing.getAsBoolean()) {
        lookAsPrimary(nowNs);
      } else if (hearsPrimary.getAsBoolean()) {
        withdraw();
      }
    }
    group.after(Cadence.untilNextNs(nowNs, LOOK_NS), this::look);
  }

  /// The WAL cannot be applied any more, so the copy can neither be read nor be promoted. Any
  /// thread.
  void cannotGoOn(IOException cause) {
    health.found(cause);
    group.execute(this::withdraw);
  }

  /// Before the first configuration, a restarted copy may be the last one.
  private void keepLog() {
    boolean isNeeded =
        !hasConfig
            || (isLastCopy && health.awaitsScrub())
            || health.state() == CopyHealth.State.CORRUPT;
    if (isNeeded && pin == null) {
      pin = log.pins().add(log.firstSequence(), ReaderFeed.MAX_PINNED_BYTES);
    } else if (!isNeeded && pin != null) {
      pin.close();
      pin = null;
    }
  }

  private void lookAsPrimary(long nowNs) {
    if (nowNs - attemptNs < 0) {
      return;
    }
    if (hasAttempted && health.needsReopening()) {
      reopen();
      return;
    }
    FailoverControl.Answer answer =
        failover.begin(new FailoverControl.Request(null, HANDS_OVER_WITHIN_MS, false));
    if (answer == FailoverControl.Answer.BEGUN) {
      LOG.warn("{}corrupt primary fails over to its standby", health.label());
      attemptNs = nowNs + RETRY_NS;
      hasAttempted = true;
    } else if (answer == FailoverControl.Answer.NO_STANDBY) {
      serveAsLastCopy(nowNs);
    }
  }

  private void serveAsLastCopy(long nowNs) {
    if (nowNs - reminderNs >= 0) {
      reminderNs = nowNs + REMINDER_NS;
      LOG.error(
          "{}the only in-sync copy is corrupt; it keeps serving what is readable. Start the other"
              + " copy, or restore a backup if that one cannot catch up reason={}",
          health.label(),
          health.reason());
    }
    if (health.needsReopening()) {
      reopen();
    }
  }

  private void reopen() {
    isOver = true;
    restart.run();
  }

  private void withdraw() {
    if (!isOver) {
      LOG.warn("{}corrupt copy leaves the in-sync set for a full resync", health.label());
      isOver = true;
      leave(group.nowNs() + LEAVES_WITHIN_NS);
    }
  }

  /// Writes would pause if the copy fell silent while commits still wait for it.
  private void leave(long deadlineNs) {
    if (group.nowNs() - deadlineNs < 0 && asksToLeave.getAsBoolean()) {
      group.after(LEAVE_POLL_NS, () -> leave(deadlineNs));
    } else {
      health.withdraw();
      restart.run();
    }
  }
}
