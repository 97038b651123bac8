package io.trivet.server.dispatch;

import static io.trivet.server.config.ObservabilityOptions.CLUSTER_SLOT_STATS_ENABLED;
import static io.trivet.server.config.ObservabilityOptions.COMMANDLOG_LARGE_REPLY_MAX_LEN;
import static io.trivet.server.config.ObservabilityOptions.COMMANDLOG_LARGE_REQUEST_MAX_LEN;
import static io.trivet.server.config.ObservabilityOptions.COMMANDLOG_REPLY_LARGER_THAN;
import static io.trivet.server.config.ObservabilityOptions.COMMANDLOG_REQUEST_LARGER_THAN;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.config.Config;
import io.trivet.server.config.Option;
import io.trivet.server.metrics.SlotMetrics;
import io.trivet.server.resp.Request;
import io.trivet.server.session.CommandLog;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Session;
import io.trivet.server.view.UsageFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.Clock;
import java.util.List;
import java.util.function.Consumer;

/// Records large requests and replies for COMMANDLOG, and time and bytes by slot for CLUSTER
/// SLOT-STATS. With the defaults, an ordinary command costs a few comparisons.
///
/// Threads: any.
public final class UsageRecorder {
  /// RESP adds at most this to an argument, or to the whole request.
  private static final long MOST_HEADER_BYTES = 16;

  private final Clock clock;
  private final CommandLog requests = new CommandLog(0);
  private final CommandLog replies = new CommandLog(0);
  private final SlotMetrics slotNs = new SlotMetrics();
  private final SlotMetrics slotBytesIn = new SlotMetrics();
  private final SlotMetrics slotBytesOut = new SlotMetrics();
  private final ThreadLocal<KeyPositions> positions = ThreadLocal.withInitial(KeyPositions::new);
  private volatile long largeRequestBytes;
  private volatile long largeReplyBytes;

  /// A recorder that follows the configuration.
  public UsageRecorder(Config config, Clock clock) {
    this.clock = clock;
    follow(config, COMMANDLOG_LARGE_REQUEST_MAX_LEN, requests::maxEntries);
    follow(config, COMMANDLOG_LARGE_REPLY_MAX_LEN, replies::maxEntries);
    follow(config, COMMANDLOG_REQUEST_LARGER_THAN, bytes -> largeRequestBytes = threshold(bytes));
    follow(config, COMMANDLOG_REPLY_LARGER_THAN, bytes -> largeReplyBytes = threshold(bytes));
    follow(config, CLUSTER_SLOT_STATS_ENABLED, this::enable);
  }

  private static <T> void follow(Config config, Option<T> option, Consumer<T> action) {
    action.accept(config.get(option));
    config.observe(option, action::accept);
  }

  private static long threshold(long bytes) {
    return bytes < 0 ? Long.MAX_VALUE : bytes;
  }

  private void enable(String metrics) {
    List<String> words = List.of(metrics.split(" ", -1));
    slotNs.enable(words.contains("yes") || words.contains("cpu"));
    slotBytesIn.enable(words.contains("yes") || words.contains("net"));
    slotBytesOut.enable(slotBytesIn.isEnabled());
  }

  /// What has been recorded.
  public UsageFacts facts() {
    return new UsageFacts(requests, replies, slotNs, slotBytesIn, slotBytesOut);
  }

  /// CONFIG RESETSTAT, which leaves the logs alone.
  public void reset() {
    List.of(slotNs, slotBytesIn, slotBytesOut).forEach(SlotMetrics::reset);
  }

  /// A command has run. Not for those that a script calls, whose time is part of the script's.
  void executed(CommandSpec spec, Session session, Request request, long durationNs) {
    if (slotNs.isEnabled()) {
      int slot = slot(spec, session, request);
      if (slot != KeySlot.NONE) {
        slotNs.add(slot, durationNs);
      }
    }
  }

  /// See [CommandObserver#answered].
  void answered(CommandSpec spec, Session session, Request request, int replyBytes) {
    long mostRequestBytes = request.extentBytes() + MOST_HEADER_BYTES * (request.count() + 1);
    if (mostRequestBytes >= largeRequestBytes) {
      long bytes = encodedBytes(request);
      if (bytes >= largeRequestBytes) {
        requests.add(spec, session, request, bytes, clock.wallUs());
      }
    }
    if (replyBytes >= largeReplyBytes) {
      replies.add(spec, session, request, replyBytes, clock.wallUs());
    }
    if (slotBytesIn.isEnabled()) {
      countBytes(spec, session, request, replyBytes);
    }
  }

  /// The reply to EXEC counts for the last slot that its transaction named.
  private void countBytes(CommandSpec spec, Session session, Request request, int replyBytes) {
    boolean isExec = spec.handler() == FlowHandler.EXEC;
    int slot = isExec ? session.transaction().takeLastSlot() : slot(spec, session, request);
    if (slot != KeySlot.NONE) {
      slotBytesIn.add(slot, encodedBytes(request));
      slotBytesOut.add(slot, replyBytes);
      if (session.inTransaction()) {
        session.transaction().lastSlot(slot);
      }
    }
  }

  /// That of the first key or shard channel. A cursor that is routed like a key has none.
  private int slot(CommandSpec spec, Session session, Request request) {
    KeyPositions keys = positions.get();
    if (!spec.hasKeys() || !spec.keys(request, keys) || keys.count() == 0) {
      return KeySlot.NONE;
    }
    boolean isKey = (keys.flagBits(0) & KeyFlag.NOT_KEY.bit()) == 0;
    return isKey || spec.has(CommandFlag.PUBSUB)
        ? KeySlot.of(
            request,
            keys.word(0),
            isKey ? session.server().storage().placementRules() : PlacementRules.NONE)
        : KeySlot.NONE;
  }

  /// The size of a request as a RESP array.
  private static long encodedBytes(Request request) {
    long bytes = headerBytes(request.count());
    for (int word = 0; word < request.count(); word++) {
      bytes += headerBytes(request.length(word)) + request.length(word) + 2L;
    }
    return bytes;
  }

  /// A type byte, the digits and CRLF.
  private static long headerBytes(int number) {
    long bytes = 4;
    for (int rest = number; rest >= 10; rest /= 10) {
      bytes++;
    }
    return bytes;
  }
}
