package io.trivet.server.replication;

import io.trivet.storage.cold.HotKeys;
import io.trivet.storage.time.Clock;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;

/// A standby's passes over its primary's [HotKeys], one page at a time (ADR 0142).
///
/// Threads: the event loop of the link.
final class HotKeyPasses {
  /// A pass waits so many times as long as each page took.
  private static final int PAGE_PAUSES = 3;

  /// Between two passes: so many times the duration of the first, and at least [#MIN_PAUSE_NS].
  private static final int PASS_PAUSES = 20;

  private static final long MIN_PAUSE_NS = 10_000 * Clock.NS_PER_MS;

  /// Half the default `tier-idle-ms`.
  private static final long MAX_TIERED_PAUSE_NS = 300_000 * Clock.NS_PER_MS;

  private final LinkChannel link;
  private final StandbyCopy copy;
  private final LongConsumer request;
  private boolean isRunning;
  private boolean awaitsPage;
  private long cursor;
  private long dueNs;
  private long passBeganNs;
  private long pageBeganNs;

  /// @param request asks the primary for the page at a cursor
  HotKeyPasses(LinkChannel link, StandbyCopy copy, LongConsumer request) {
    this.link = link;
    this.copy = copy;
    this.request = request;
    this.dueNs = link.clock().monotonicNs();
  }

  /// Begins a pass if one is due.
  void tick() {
    long nowNs = link.clock().monotonicNs();
    if (!isRunning && nowNs - dueNs >= 0 && copy.status().isWhole()) {
      isRunning = true;
      passBeganNs = nowNs;
      ask(0);
    }
  }

  private void ask(long from) {
    cursor = link.channel().isActive() ? copy.nextHotKeyCursor(from) : HotKeys.END;
    pageBeganNs = link.clock().monotonicNs();
    if (cursor < HotKeys.END) {
      awaitsPage = true;
      request.accept(cursor);
    } else {
      isRunning = false;
      dueNs =
          pageBeganNs
              + Math.clamp(
                  PASS_PAUSES * (pageBeganNs - passBeganNs),
                  MIN_PAUSE_NS,
                  copy.keepsHotValuesLocal() ? MAX_TIERED_PAUSE_NS : Long.MAX_VALUE);
    }
  }

  /// Preloads a page, and then asks for the next.
  void take(HotKeys page) throws MalformedMessageException {
    if (!awaitsPage || page.next() <= cursor) {
      throw new MalformedMessageException("a page of hot keys that was not requested");
    }
    awaitsPage = false;
    long beganNs = pageBeganNs;
    copy.preload(page.names(), () -> loaded(page.next(), beganNs));
  }

  /// Threads: any.
  private void loaded(long next, long beganNs) {
    long pauseNs = PAGE_PAUSES * (link.clock().monotonicNs() - beganNs);
    try {
      link.after(Math.ceilDiv(pauseNs, Clock.NS_PER_MS), () -> ask(next));
    } catch (RejectedExecutionException _) {
      // The node is stopping.
    }
  }
}
