package io.trivet.server.forward;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Relay;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterAccess;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells all other nodes what is published on this one: each once, and each tells its own clients.
///
/// Messages to a node that is away, or that does not keep up, are lost, as they are for a client
/// that is.
///
/// Threads: any publishes; the lanes are on one event loop, so that messages keep their order.
public final class MessageRelay implements Relay {
  private static final Logger LOG = LoggerFactory.getLogger(MessageRelay.class);

  /// As long as a connection takes to be made.
  private static final int PATIENCE_MS = 1_000;

  /// What may be under way to one node (I36): what Redis lets a slow subscriber have.
  private static final long MOST_BYTES = 32L << 20;

  private final EventLoop executor;
  private final ClusterAccess cluster;
  private final LaneLoop loop;
  private final Map<NodeId, Way> ways = new HashMap<>();

  /// @param executor of the connections, of the same kind as the transport's own
  public MessageRelay(
      EventLoop executor, PeerTransport transport, ClusterAccess cluster, Clock clock) {
    this.executor = executor;
    this.cluster = cluster;
    this.loop =
        new LaneLoop(
            executor, transport, cluster, () -> PATIENCE_MS, clock, ByteBufAllocator.DEFAULT);
  }

  @Override
  public void take(ChannelKind kind, Bytes channel, Bytes payload) {
    Bytes name = Bytes.utf8(kind == ChannelKind.SHARD ? "SPUBLISH" : "PUBLISH");
    Request request = Request.of(List.of(name, channel, payload));
    executor.execute(() -> tellAll(request));
  }

  private void tellAll(Request request) {
    ClusterMap map = cluster.facts().map();
    if (map == null) {
      return;
    }
    for (MapNode node : map.nodes()) {
      if (!node.id().equals(cluster.self())) {
        ways.computeIfAbsent(node.id(), Way::new).tell(request);
      }
    }
  }

  /// The way to one node.
  private final class Way {
    private final NodeId node;
    private final Lane lane;
    private long bytes;
    private boolean isLosing;

    Way(NodeId node) {
      this.node = node;
      this.lane = new Lane(loop, new Target.Node(node), RespEncoder.RESP2);
    }

    void tell(Request request) {
      int more = RequestEncoder.mostBytes(request);
      if (bytes > 0 && bytes + more > MOST_BYTES) {
        if (!isLosing) {
          LOG.warn("messages to a node are lost, it does not keep up node={}", node);
        }
        isLosing = true;
        return;
      }
      Question question =
          new Question(
              loop,
              this,
              true,
              reply -> {
                bytes -= more;
                isLosing = false;
                reply.release();
              });
      Parcel parcel = new Parcel(question, loop.deadlineNs());
      try {
        lane.begin(parcel, more);
      } catch (OutOfMemoryError e) {
        BufferShortage.require(e);
        LOG.warn("a message to a node is lost, no memory is left for it node={}", node);
        return;
      }
      bytes += more;
      parcel.add(request, more, true);
    }
  }
}
