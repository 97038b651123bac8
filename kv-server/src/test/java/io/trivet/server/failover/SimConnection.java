package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.execute.Client;
import io.trivet.server.history.RecordedTransaction.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A client's connection to a simulated port. Requests take time and may arrive in pieces. Replies
/// count at the moment when the server sends them, so the observer sees the state that released
/// them.
final class SimConnection implements SimSocket {
  /// The errors that promise that a request had no effect.
  private static final Pattern REFUSAL =
      Pattern.compile(
          "(MOVED|READONLY|CLUSTERDOWN|SHARDDOWN|MASTERDOWN|LOADING|NOREPLICAS"
              + "|TRYAGAIN|EXECABORT|CROSSSLOT) ");

  private static final String UNREADABLE = "ERR reading the key from disk failed";

  private final SimMachines machines;
  private final SimWorld world;
  private final int number;
  private final boolean isReader;

  /// Null on a node port, and on the port of a member without data.
  private final @Nullable SimServer server;

  private final SimChannel channel = new SimChannel();
  private final SimReplies replies = new SimReplies();
  private final Deque<SimRequest> unanswered = new ArrayDeque<>();
  private int repliesToFirst;
  private long lastArrivalNs;
  private boolean isOpen;
  private boolean awaitsReadOnly;

  /// Connects; the connection is closed at once if nothing listens.
  ///
  /// @param isReader whether it sends READONLY, and accepts stale replies
  SimConnection(SimMachines machines, int port, boolean isReader) {
    this.machines = machines;
    this.world = machines.world;
    this.isReader = isReader;
    this.number = ((SimChannelId) channel.id()).number();
    this.server = machines.serverAt(port);
    SimNetwork.Listener listener = machines.network.listenerAt(port);
    if (listener == null) {
      return;
    }
    isOpen = true;
    listener.accept(channel, this);
    if (server != null) {
      server.connections.add(this);
    }
    if (isReader) {
      awaitsReadOnly = true;
      transmit("READONLY\r\n");
    }
  }

  boolean isOpen() {
    return isOpen;
  }

  /// Whether the server has a reply for it that waits for a commit or a lease.
  boolean hasHeldReply() {
    return isOpen
        && channel.pipeline().last() instanceof Client client
        && client.session().outbox().holdsData();
  }

  /// Sends a pipeline, without waiting for earlier replies.
  void send(List<SimRequest> requests) {
    StringBuilder out = new StringBuilder();
    for (SimRequest request : requests) {
      request.connection = number;
      request.sentNs = world.nowNs();
      request.isOver = !isOpen;
      if (isOpen) {
        machines.history.invoked(request, isReader);
        unanswered.add(request);
        request.encode(out);
      }
    }
    int split = world.chance(10) ? world.random.nextInt(out.length() + 1) : 0;
    transmit(out.substring(0, split));
    transmit(out.substring(split));
  }

  /// The client goes away, behind what it has sent.
  void disconnect() {
    arrive(channel::receiveEnd);
  }

  private void transmit(String text) {
    if (!text.isEmpty()) {
      arrive(() -> channel.receive(text.getBytes(US_ASCII)));
    }
  }

  private void arrive(Runnable arrival) {
    lastArrivalNs = Math.max(lastArrivalNs, world.nowNs() + world.delayNs(MS, 20 * MS));
    world.after(lastArrivalNs - world.nowNs(), arrival);
  }

  @Override
  public void send(byte[] bytes) {
    if (!isOpen || ((SimLoop) channel.eventLoop()).run().isGone()) {
      return;
    }
    machines.network.record(bytes);
    replies.add(bytes);
    try {
      for (Object reply = replies.next(); reply != null; reply = replies.next()) {
        take(reply);
      }
    } catch (RuntimeException | Error e) {
      machines.thrown(e); // Netty would take it for a failed write
    }
  }

  private void take(Object reply) {
    if (awaitsReadOnly) {
      awaitsReadOnly = false;
      return;
    }
    SimRequest request = unanswered.peek();
    SimWatch.check(request != null, "I29: a reply without a request: %s", reply);
    if (reply instanceof SimReplies.Failure(String text)) {
      boolean isCorrupt = server != null && server.copy().isCorrupted;
      SimWatch.check(
          text.startsWith("INDOUBT ")
              || REFUSAL.matcher(text).lookingAt()
              || (isCorrupt && text.startsWith(UNREADABLE)),
          "%s gets the error %s",
          request,
          text);
      request.error = request.error.isEmpty() ? text : request.error;
    }
    if (++repliesToFirst == request.commands()) {
      repliesToFirst = 0;
      complete(unanswered.remove(), reply);
    } else {
      SimWatch.check(
          reply instanceof String || reply instanceof SimReplies.Failure,
          "I29: %s gets %s before its EXEC",
          request,
          reply);
    }
  }

  private void complete(SimRequest request, Object reply) {
    machines.history.completed(request);
    if (reply instanceof SimReplies.Failure(String text)) {
      request.result = text.startsWith("INDOUBT ") ? Result.UNKNOWN : Result.REFUSED;
    } else if (request.watches && reply.equals(SimReplies.NIL)) {
      request.result = Result.REFUSED;
    } else {
      request.acknowledge(reply);
      if (server != null) {
        server.group().watch.answered(server, request, isReader);
      }
    }
    request.whenAnswered.run();
  }

  @Override
  public void close() {
    isOpen = false;
    unanswered.forEach(request -> request.isOver = true);
    unanswered.clear();
    if (server != null) {
      server.connections.remove(this);
    }
  }

  @Override
  public int bytesPerSecond() {
    return 0;
  }
}
