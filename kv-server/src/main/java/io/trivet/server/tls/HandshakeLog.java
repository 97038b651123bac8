package io.trivet.server.tls;

import io.trivet.raft.peer.SocketText;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Counts handshakes that failed, and logs them: of each kind one line in ten seconds, which tells
/// how many there were without a line. A node that is yet to be added tries every second, and gets
/// one line in all.
///
/// Threads: any.
final class HandshakeLog {
  private static final Logger LOG = LoggerFactory.getLogger(HandshakeLog.class);
  private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(10);

  /// Further ones are logged like other failures.
  private static final int MOST_NEW_NODES = 100;

  private final String who;
  private final LongSupplier clockNs;
  private final Map<HandshakeFailure, Kind> kinds = new EnumMap<>(HandshakeFailure.class);
  private final Set<String> newNodeReasons = ConcurrentHashMap.newKeySet();

  /// What there was of one kind.
  private static final class Kind {
    private final AtomicLong count = new AtomicLong();
    private final AtomicInteger unlogged = new AtomicInteger();
    private final AtomicLong quietUntilNs;

    Kind(long nowNs) {
      quietUntilNs = new AtomicLong(nowNs);
    }

    boolean mayLog(long nowNs) {
      long untilNs = quietUntilNs.get();
      return nowNs - untilNs >= 0 && quietUntilNs.compareAndSet(untilNs, nowNs + QUIET_NS);
    }
  }

  /// @param who is at the other end, as the log calls it
  HandshakeLog(String who, LongSupplier clockNs) {
    this.who = who;
    this.clockNs = clockNs;
    long nowNs = clockNs.getAsLong();
    for (HandshakeFailure each : HandshakeFailure.values()) {
      kinds.put(each, new Kind(nowNs));
    }
  }

  /// A handshake failed.
  ///
  /// @param remote the other end, as far as it is known
  void failed(@Nullable SocketAddress remote, Throwable cause) {
    HandshakeFailure failure = HandshakeFailure.of(cause);
    Kind kind = kind(failure);
    kind.count.incrementAndGet();
    if (isOfNewNode(cause)) {
      if (newNodeReasons.add(reason(cause))) {
        LOG.info(
            "{} connection refused remote={} why={} reason={}",
            who,
            SocketText.of(remote),
            failure,
            reason(cause));
      }
    } else if (kind.mayLog(clockNs.getAsLong())) {
      LOG.atLevel(cause instanceof ClosedChannelException ? Level.INFO : Level.WARN)
          .log(
              "{} connection refused remote={} why={} reason={} unlogged={}",
              who,
              SocketText.of(remote),
              failure,
              reason(cause),
              kind.unlogged.getAndSet(0));
    } else {
      kind.unlogged.incrementAndGet();
    }
  }

  private boolean isOfNewNode(Throwable failure) {
    return innermost(failure) instanceof NotAMemberException refusal
        && refusal.mayBeNewNode()
        && newNodeReasons.size() < MOST_NEW_NODES;
  }

  /// How many of a kind there were.
  long count(HandshakeFailure failure) {
    return kind(failure).count.get();
  }

  private Kind kind(HandshakeFailure failure) {
    Kind kind = kinds.get(failure);
    if (kind == null) {
      throw new IllegalStateException("no kind for " + failure);
    }
    return kind;
  }

  /// The innermost message, on one line, without bytes that the other end sent.
  private static String reason(Throwable failure) {
    if (HandshakeFailure.of(failure) == HandshakeFailure.PLAIN_TEXT) {
      return "the peer did not send TLS";
    }
    if (failure instanceof ClosedChannelException) {
      return "the connection was closed during the handshake";
    }
    Throwable innermost = innermost(failure);
    String message = innermost.getMessage();
    String name = innermost.getClass().getSimpleName();
    return message == null ? name : message.replaceAll("\\s+", " ");
  }

  private static Throwable innermost(Throwable failure) {
    Throwable innermost = failure;
    while (innermost.getCause() != null) {
      innermost = innermost.getCause();
    }
    return innermost;
  }
}
