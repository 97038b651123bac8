package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One process of a node on the loopback interface. Its only protocol answers with its name.
final class GuardedPeer implements AutoCloseable {
  static final int MAGIC = 0x5445_5354;

  /// What outlives a process.
  static final class Disk implements KnownPeers.Store {
    private static final AtomicInteger FILES = new AtomicInteger();

    volatile @Nullable String text;
    volatile @Nullable Origin origin;

    @Override
    public @Nullable String read() {
      return text;
    }

    @Override
    public void write(String written) {
      text = written;
    }

    @Override
    public @Nullable Origin origin() {
      return origin;
    }

    @Override
    public void markOrigin() {
      origin = new Origin("file-" + FILES.incrementAndGet(), Origin.UNKNOWN_VOLUME);
    }

    /// As of a snapshot of the volume, which nothing tells from the original.
    Disk copy() {
      Disk copy = new Disk();
      copy.text = text;
      copy.origin = origin;
      return copy;
    }

    /// As `cp -a` makes it.
    Disk copyOfFiles() {
      Disk copy = copy();
      copy.markOrigin();
      return copy;
    }
  }

  final PeerGuard guard;
  final Disk disk;
  volatile PeerSecrets secrets;
  volatile long nowNs;
  private final Map<NodeId, NodeAddress> members;
  private final KnownPeers known;
  private final PeerTransport transport;
  private final PeerPort port;

  /// @param password empty for none
  /// @param stage null for a node of an older peer version
  GuardedPeer(
      String cluster,
      String id,
      Map<NodeId, NodeAddress> members,
      NodeAddress bound,
      String password,
      Disk disk,
      KnownPeers.@Nullable Stage stage)
      throws IOException {
    this(cluster, id, members, bound, password, disk, stage, null);
  }

  /// @param discovery null for a member of a standalone group
  GuardedPeer(
      String cluster,
      String id,
      Map<NodeId, NodeAddress> members,
      NodeAddress bound,
      String password,
      Disk disk,
      KnownPeers.@Nullable Stage stage,
      @Nullable Discovery discovery)
      throws IOException {
    SecureRandom random = new SecureRandom();
    this.members = members;
    this.disk = disk;
    this.secrets = secrets(password);
    this.known =
        KnownPeers.open(disk, cluster, stage == null ? KnownPeers.Stage.UPGRADING : stage, random);
    this.guard =
        new PeerGuard(
            new NodeId(id), () -> members, () -> secrets, known, discovery, random, () -> nowNs);
    this.transport =
        new PeerTransport(PeerIo.nio(), null, stage == null ? null : guard, PeerVersions.KNOWN);
    this.port =
        PeerPort.open(
            transport,
            new InetSocketAddress(bound.host(), bound.port()),
            List.of(
                PeerProtocol.of(MAGIC, channel -> answer(channel, id)),
                PeerProtocol.forSeeking(MAGIC, channel -> answer(channel, "map"))));
  }

  static PeerSecrets secrets(String password) {
    return password.isEmpty() ? PeerSecrets.NONE : new PeerSecrets(List.of(password), true);
  }

  private static void answer(Channel channel, String text) {
    channel
        .pipeline()
        .addLast(
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext ctx, ByteBuf in) {
                ctx.writeAndFlush(Unpooled.copiedBuffer(text, US_ASCII));
              }
            });
  }

  /// The name of who answers at a member's address, or the label of the refusal.
  String ask(String member) throws InterruptedException, TimeoutException {
    CompletableFuture<String> answer = new CompletableFuture<>();
    PeerLink link = link(member, answer);
    try {
      link.connect().get(20, TimeUnit.SECONDS).writeAndFlush(Unpooled.copyInt(MAGIC));
      return answer.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      return e.getCause() instanceof PeerRefusedException refused
          ? refused.refusal().label()
          : e.getCause().toString();
    } finally {
      link.close();
    }
  }

  /// @param answer gets the first bytes that come, or `cut`
  PeerLink link(String member, CompletableFuture<String> answer) {
    NodeAddress address = members.get(new NodeId(member));
    return new PeerLink(
        transport,
        InetSocketAddress.createUnresolved(address.host(), address.port()),
        5_000,
        channel ->
            channel
                .pipeline()
                .addLast(
                    new SimpleChannelInboundHandler<ByteBuf>() {
                      @Override
                      protected void channelRead0(ChannelHandlerContext ctx, ByteBuf in) {
                        answer.complete(in.toString(US_ASCII));
                      }

                      @Override
                      public void channelInactive(ChannelHandlerContext ctx) {
                        answer.complete("cut");
                      }

                      @Override
                      public void exceptionCaught(ChannelHandlerContext ctx, Throwable reset) {
                        ctx.close();
                      }
                    }),
        () -> {});
  }

  /// Nobody can connect any more; the connections that it made stay open.
  void stopListening() {
    port.close();
  }

  @Override
  public void close() {
    port.close();
    transport.close();
    known.close();
  }
}
