package io.trivet.server.session;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.view.SlowCommands;
import io.trivet.server.web.ConsolePolling;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The commands that took longer than a threshold, the newest of them.
///
/// Threads: any.
public final class SlowLog implements SlowCommands {
  private final CommandLog log;
  private volatile long thresholdNs;

  /// Keeps up to `maxEntries` commands that took `thresholdUs` or longer; a negative threshold
  /// keeps none.
  public SlowLog(long thresholdUs, long maxEntries) {
    this.log = new CommandLog(maxEntries);
    thresholdUs(thresholdUs);
  }

  /// Changes the threshold; negative keeps nothing any more.
  public void thresholdUs(long thresholdUs) {
    thresholdNs = thresholdUs < 0 ? Long.MAX_VALUE : nanos(thresholdUs);
  }

  /// Changes how many are kept.
  public void maxEntries(long entriesKept) {
    log.maxEntries(entriesKept);
  }

  /// Whether a command that took so long is slow.
  public boolean isSlow(long durationNs) {
    return durationNs >= thresholdNs;
  }

  /// Notes a slow command, if it may be shown.
  public void note(
      CommandSpec spec, Session session, Request request, long durationNs, long nowUs) {
    if (spec.has(CommandFlag.SKIP_SLOWLOG) || isConsolePoll(spec, session, request)) {
      return;
    }
    log.add(spec, session, request, TimeUnit.NANOSECONDS.toMicros(durationNs), nowUs);
  }

  private static boolean isConsolePoll(CommandSpec spec, Session session, Request request) {
    return session.traits().name().toString().equals(ConsolePolling.CLIENT_NAME)
        && request.count() + request.wordBytes() <= ConsolePolling.MAX_BYTES
        && ConsolePolling.isPoll(
            spec.name(), request.words(1, request.count()).stream().map(Bytes::toString).toList());
  }

  @Override
  public List<SlowCommand> newest(long count) {
    return log.newest(count);
  }

  @Override
  public int count() {
    return log.count();
  }

  @Override
  public void reset() {
    log.reset();
  }

  private static long nanos(long us) {
    return us > Long.MAX_VALUE / 1000 ? Long.MAX_VALUE : us * 1000;
  }
}
