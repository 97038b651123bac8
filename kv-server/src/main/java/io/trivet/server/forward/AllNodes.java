package io.trivet.server.forward;

import io.netty.buffer.Unpooled;
import io.trivet.raft.NodeId;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterFacts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brings the other nodes into one client's commands that have [RequestPolicy#ALL_NODES], once this
/// node has admitted and executed them (ADR 0090).
///
/// | command | the other nodes |
/// |---|---|
/// | SUBSCRIBE and the like | learn the new counts before the reply leaves |
/// | MONITOR | send their lines from before the reply on |
/// | INFO | count their keys, if they answer in time |
/// | SLOWLOG, COMMANDLOG | add their logs, if they answer in time |
/// | any other | execute it; one that does not answer makes it fail |
///
/// Threads: the client's event loop.
final class AllNodes {
  /// Health checks use INFO, and `kv` waits a second for it.
  private static final int INFO_TIMEOUT_MS = 500;

  /// Longer, because nothing in the reply shows that a node is missing.
  private static final int COMMAND_LOG_TIMEOUT_MS = 2_000;

  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private @Nullable ClusterMonitor monitor;

  AllNodes(Client client, LaneLoop lanes, PendingRequests pending) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
  }

  /// Answers a command, now or when the other nodes have.
  ///
  /// @param own this node's reply
  RequestState complete(CommandSpec spec, Request request, Reply own) {
    Session session = client.session();
    if (!session.spansCluster()) {
      return reply(own);
    }
    return switch (spec.routing().response()) {
      case SUBSCRIPTION -> {
        session.server().channels().whenAnnounced(holdReplies());
        yield reply(own);
      }
      case MONITOR -> monitor(own);
      case INFO -> info(spec, own);
      default -> everywhere(spec, request, own);
    };
  }

  private RequestState reply(Reply own) {
    client.session().reply(own, 0);
    return RequestState.DONE;
  }

  /// Keeps the next replies, and the messages behind them, from leaving.
  ///
  /// @return releases them; for any thread
  private Runnable holdReplies() {
    Outbox.Place place = client.session().outbox().reserve();
    return () ->
        client.onLoop(() -> {
          place.close();
          client.touch();
        });
  }

  private RequestState monitor(Reply own) {
    if (monitor == null) {
      monitor = new ClusterMonitor(client.session(), lanes);
    }
    monitor.start(holdReplies());
    return reply(own);
  }

  private RequestState info(CommandSpec spec, Reply own) {
    KeyspaceMerge merge = KeyspaceMerge.of(own, client.session().protocol());
    if (merge == null) {
      return reply(own);
    }
    List<NodeId> nodes =
        lanes.cluster().facts().shards().stream()
            .map(shard -> shard.primary().node().id())
            .filter(node -> !node.equals(lanes.cluster().self()))
            .distinct()
            .toList();
    Gathering gathering = gathering(spec, merge, nodes, own);
    for (int i = 0; i < nodes.size(); i++) {
      ask(nodes.get(i), KeyspaceMerge.REQUEST, within(INFO_TIMEOUT_MS, gathering.part(i + 1)));
    }
    return RequestState.WAITING;
  }

  private Consumer<WholeReply> within(int timeoutMs, Consumer<WholeReply> part) {
    AtomicReference<Consumer<WholeReply>> next = new AtomicReference<>(part);
    Consumer<WholeReply> once = reply -> next.getAndSet(WholeReply::release).accept(reply);
    lanes.schedule(() -> pending.goOn(() -> once.accept(nodeDown())), lanes.extended(timeoutMs));
    return once;
  }

  private RequestState everywhere(CommandSpec spec, Request request, Reply own) {
    List<NodeId> nodes = lanes.cluster().facts().otherNodes(lanes.cluster().self());
    SpecialMerge merge = CommandLogMerge.of(spec, request, client.session().server().config());
    Gathering gathering = gathering(spec, merge, nodes, own);
    for (int i = 0; i < nodes.size(); i++) {
      Consumer<WholeReply> part = gathering.part(i + 1);
      ask(nodes.get(i), request, merge == null ? part : within(COMMAND_LOG_TIMEOUT_MS, part));
    }
    return RequestState.WAITING;
  }

  /// Its first part is this node's, and is answered.
  private Gathering gathering(
      CommandSpec spec, @Nullable SpecialMerge merge, List<NodeId> others, Reply own) {
    Gathering gathering = Gathering.ofNodes(pending, spec, merge, lanes.cluster().self(), others);
    gathering.part(0).accept(new WholeReply(lanes.encoded(own, RespEncoder.RESP2)));
    return gathering;
  }

  /// All these requests are idempotent, so a lane may repeat them.
  private void ask(NodeId node, Request request, Consumer<WholeReply> answered) {
    ClusterFacts facts = lanes.cluster().facts();
    if (!facts.isHeard(node)) {
      answered.accept(nodeDown());
      return;
    }
    var _ =
        pending.ask(lanes.nodeLane(node), request, false, reply -> answered.accept(worded(reply)));
  }

  /// A lane that finds no node answers as if a shard had no primary.
  private static WholeReply worded(WholeReply reply) {
    if (!reply.startsWith("-" + ErrorText.CLUSTER_DOWN.text())) {
      return reply;
    }
    reply.release();
    return nodeDown();
  }

  private static WholeReply nodeDown() {
    String line = "-" + ErrorText.NODE_DOWN.text() + "\r\n";
    return new WholeReply(Unpooled.copiedBuffer(line, StandardCharsets.US_ASCII));
  }

  /// The client is gone.
  void close() {
    if (monitor != null) {
      monitor.close();
    }
  }
}
