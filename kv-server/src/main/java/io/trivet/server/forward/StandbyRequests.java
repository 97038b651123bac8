package io.trivet.server.forward;

import io.trivet.raft.NodeId;
import io.trivet.server.execute.Client;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestReader;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.route.Route;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ShardFacts;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a client's reads to standbys in its zone, one read at a time (ADR 0183). If a standby
/// declines or is slow, the read is routed again and goes to the primary.
///
/// Threads: the client's event loop.
final class StandbyRequests {
  private static final int TIMEOUT_MS = 250;

  /// After a timeout, the client uses only primaries for this long.
  private static final long BACKOFF_NS = TimeUnit.SECONDS.toNanos(2);

  private static final int MAX_REQUEST_BYTES = 64 << 10;

  /// A longer pipeline is faster as a whole at the primary than request by request nearby.
  private static final int MAX_PIPELINE_BYTES = 4 << 10;

  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private long notBeforeNs;
  private boolean isDeclined;

  StandbyRequests(Client client, LaneLoop lanes, PendingRequests pending) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
    this.notBeforeNs = lanes.nowNs();
  }

  /// Starts a read of one shard; returns false if the primary is to answer.
  boolean start(Route.Nearby route, Request request) {
    if (!admits(request)) {
      return false;
    }
    Request own = request.copy();
    Lane lane = lane(route.otherwise().shard(), route.standby());
    send(lane, own, 0, reply -> receive(own, reply));
    return true;
  }

  private void receive(Request request, WholeReply reply) {
    if (reply.isArray() && reply.number() == 1) {
      pending.answer(reply.bytes());
    } else {
      reply.release();
      decline(request);
    }
  }

  /// Whether the present request may use standbys; asked once each time that it is routed.
  boolean admits(Request request) {
    boolean isRetry = isDeclined;
    isDeclined = false;
    RequestReader behind = client.requestsBehind(MAX_PIPELINE_BYTES);
    return !isRetry
        && lanes.nowNs() - notBeforeNs >= 0
        && request.extentBytes() <= MAX_REQUEST_BYTES
        && (behind == null || behind.length() < MAX_PIPELINE_BYTES);
  }

  /// Routes the request again, this time without standbys.
  void decline(Request request) {
    isDeclined = true;
    pending.routeAgain(request);
  }

  Lane lane(ShardFacts shard, NodeId standby) {
    return lanes.standbyLane(shard.number(), standby, client.session().protocol());
  }

  /// Sends a read over such a lane.
  ///
  /// @param round of a validated read, or 0
  /// @param answered told once; with nil after the timeout
  void send(Lane lane, Request request, int round, Consumer<WholeReply> answered) {
    Exchange exchange = new Exchange(answered);
    pending.read(lane, request, round | SettingsPrefix.AT_STANDBY, exchange::answer);
    exchange.timer =
        lanes.executor().schedule(RootTask.of(exchange::expire), TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private final class Exchange {
    private final Consumer<WholeReply> answered;
    private @Nullable Future<?> timer;
    private boolean isOver;

    Exchange(Consumer<WholeReply> answered) {
      this.answered = answered;
    }

    void answer(WholeReply reply) {
      if (isOver) {
        reply.release();
        return;
      }
      isOver = true;
      if (timer != null) {
        timer.cancel(false);
      }
      answered.accept(reply);
    }

    void expire() {
      notBeforeNs = lanes.nowNs() + BACKOFF_NS;
      pending.goOn(
          () -> answer(new WholeReply(lanes.encoded(Reply.absentArray(), RespEncoder.RESP2))));
    }
  }
}
