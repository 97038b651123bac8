package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.pubsub.Relay;
import io.trivet.server.pubsub.Transit;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterAccess;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells all other nodes what is published on this one: each once, and each tells its own clients.
///
/// Publishers wait for a node that is slow. Messages to one that is away, or answers no more, are
/// lost, as they are for a client that is.
///
/// Threads: any publishes; the lanes are on one event loop, so that messages keep their order.
public final class MessageRelay implements Relay {
  private static final Logger LOG = LoggerFactory.getLogger(MessageRelay.class);

  /// As long as a connection takes to be made.
  private static final int PATIENCE_MS = 1_000;

  /// What is kept for a node that does not answer (I36): what Redis lets a slow subscriber have.
  private static final long MOST_BYTES = 32L << 20;

  private final EventLoop executor;
  private final ClusterAccess cluster;
  private final LaneLoop loop;
  private final Map<NodeId, Way> ways = new ConcurrentHashMap<>();
  private final Transit transit = new Transit();

  /// @param executor of the connections, of the same kind as the transport's own
  public MessageRelay(
      EventLoop executor, PeerTransport transport, ClusterAccess cluster, Clock clock) {
    this.executor = executor;
    this.cluster = cluster;
    this.loop =
        new LaneLoop(
            executor,
            transport,
            cluster,
            () -> PATIENCE_MS + transport.roundTrip().allowanceMs(),
            clock,
            ByteBufAllocator.DEFAULT);
  }

  /// Relays the messages of a node's channels from now on, and announces their subscribers.
  public void serve(Channels channels) {
    channels.relayTo(this);
    channels.announceTo(new SubscriptionRelay(loop, channels));
  }

  @Override
  public void take(ChannelKind kind, Bytes channel, Bytes payload) {
    Bytes name = Bytes.utf8(kind == ChannelKind.SHARD ? "SPUBLISH" : "PUBLISH");
    hand(List.of(name, channel, payload));
  }

  @Override
  public void takeEvent(Bytes channel, Bytes payload) {
    hand(List.of(Bytes.utf8("PUBSUB"), Bytes.utf8("EVENT"), channel, payload));
  }

  private void hand(List<Bytes> words) {
    Request request = Request.of(words);
    transit.hand(executor, words.stream().mapToLong(Bytes::length).sum(), () -> tellAll(request));
  }

  @Override
  public long pendingBytes() {
    long most = 0;
    for (Way way : ways.values()) {
      most = Math.max(most, way.pendingBytes());
    }
    return transit.bytes() + most;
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

  /// The way to one node. Publishers read its volatile fields, the loop writes them.
  private final class Way {
    private final NodeId node;
    private final Lane lane;
    private final AtomicLong bytes = new AtomicLong();

    /// Since when the node owes an answer.
    private volatile long askedNs;

    private volatile boolean isAway;
    private boolean isLosing;
    private @Nullable Batch last;

    Way(NodeId node) {
      this.node = node;
      this.lane = new Lane(loop, new Target.Node(node), RespEncoder.RESP2);
    }

    long pendingBytes() {
      long now = bytes.get();
      return now > 0 && isAnswering() ? now : 0;
    }

    private boolean isAnswering() {
      return !isAway
          && loop.nowNs() - askedNs < TimeUnit.MILLISECONDS.toNanos(loop.extended(PATIENCE_MS));
    }

    void tell(Request request) {
      if (bytes.get() == 0) {
        askedNs = loop.nowNs();
      } else if (bytes.get() > MOST_BYTES && !isAnswering()) {
        lose("it does not answer");
        return;
      }
      try {
        add(request, RequestEncoder.mostBytes(request));
      } catch (OutOfMemoryError e) {
        BufferShortage.require(e);
        lose("no memory is left for them");
      }
    }

    private void add(Request request, int mostBytes) {
      Batch batch = last;
      if (batch == null || !lane.isOpen(batch.parcel)) {
        batch = new Batch();
        lane.begin(batch.parcel, mostBytes);
        batch.count(Lane.FIRST_BYTES);
        last = batch;
      }
      batch.parcel.add(request, mostBytes, true);
      batch.count(mostBytes);
    }

    private void lose(String why) {
      if (!isLosing) {
        LOG.warn("dropping Pub/Sub messages for a node because {} node={}", why, node);
      }
      isLosing = true;
    }

    /// Messages that leave together.
    private final class Batch implements Parcel.Receiver {
      private final Parcel parcel = new Parcel(this, loop.deadlineNs());
      private long ownBytes;

      void count(int more) {
        ownBytes += more;
        bytes.addAndGet(more);
      }

      @Override
      public Object client() {
        return Way.this;
      }

      @Override
      public void put(ByteBuf replies) {
        askedNs = loop.nowNs();
        isAway = new WholeReply(replies).isError();
        isLosing &= isAway;
        replies.release();
      }

      @Override
      public void end() {
        bytes.addAndGet(-ownBytes);
      }
    }
  }
}
