package io.trivet.server.crossshard.transport;

import static io.trivet.server.config.Transport.AUTO;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerPort;
import io.trivet.raft.peer.PeerTls;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.forward.OwnTls;
import io.trivet.server.net.IoTransport;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Messages between the primaries of three nodes in one process (ADR 0096).
@Timeout(30)
final class TransactionPortTest {
  private static final int MAGIC = 0x54_52_56_58;

  private final IoTransport io = IoTransport.of(AUTO);
  private final EventLoopGroup loops = io.eventLoops(2, Thread::new);
  private final List<MapNode> nodes = new ArrayList<>();
  private final List<ClusterTable> tables = new ArrayList<>();
  private final List<TransactionPort> ports = new ArrayList<>();
  private final List<PeerTransport> transports = new ArrayList<>();
  private final List<Runnable> closings = new ArrayList<>();

  @AfterEach
  void close() {
    closings.reversed().forEach(Runnable::run);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void framesHaveTheirGoldenBytes() {
    ByteBuf frames = Unpooled.buffer().writeBytes(MessageFraming.empty());
    MessageFraming.write(abort(7), frames);
    assertThat(ByteBufUtil.hexDump(frames))
        .isEqualTo("00000000" + "00000016" + "04" + "00000001" + "00".repeat(15) + "07" + "00");
  }

  @Test
  void messagesArriveOnceAndInOrderAndRepliesComeBack() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);
    Primary other = serve(2, 2, 1);
    List<TransactionMessage> sent = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      byte[] result = new byte[i % 50 == 49 ? 3 << 20 : random.nextInt(3_000)];
      random.nextBytes(result);
      sent.add(new Executed(new AttemptId(1, 0, i), 1, Bytes.of(result)));
    }

    home.run(() -> sent.forEach(each -> home.endpoint.send(2, each)));

    for (TransactionMessage each : sent) {
      assertThat(other.events.take()).isEqualTo(each);
    }
    other.run(() -> other.lastSender.reply(abort(7)));
    assertThat(home.events.take()).isEqualTo(abort(7));
  }

  @Test
  void largeMessagesCountUntilTheyHaveLeftOrAreDropped() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);
    Primary local = serve(1, 2, 1);
    Primary remote = serve(2, 3, 1);
    TransactionMessage large = new Executed(new AttemptId(1, 0, 0), 1, Bytes.of(new byte[1 << 20]));

    home.send(2, large);
    assertThat(local.events.take()).isEqualTo(large);
    assertThat(home.mostQueuedBytes).hasValue(1 << 20);
    home.send(3, large);
    assertThat(remote.events.take()).isEqualTo(large);
    home.run(() -> {
      home.endpoint.send(3, large);
      home.endpoint.send(3, large);
      home.endpoint.close();
    });

    assertThat(home.mostQueuedBytes).hasValue(2 << 20);
    assertThat(home.queuedBytes).hasValue(0);
  }

  @Tag("servers")
  @Test
  void messagesTravelOverTls() throws Exception {
    open(new OwnTls());
    Primary home = serve(1, 1, 1);
    Primary other = serve(2, 2, 1);
    TransactionMessage large = new Executed(new AttemptId(1, 0, 0), 1, Bytes.of(new byte[1 << 20]));

    home.send(2, large);

    assertThat(other.events.take()).isEqualTo(large);
  }

  @Test
  void shardsOnOneNodeShareTheMessageItself() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);
    Primary other = serve(1, 2, 1);
    TransactionMessage message = abort(1);

    home.send(2, message);
    assertThat(other.events.take()).isSameAs(message);

    other.run(other.endpoint::close);
    assertThat(List.of(home.events.take(), home.events.take()))
        .containsExactly("disconnected", "unreachable 2");
  }

  @Test
  void nothingIsSentAgainToTheNextPrimary() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);
    Primary before = serve(2, 2, 1);
    before.run(before.endpoint::close);

    home.send(2, abort(1));
    assertThat(List.of(home.events.take(), home.events.take())).contains("unreachable 2");
    Primary next = serve(3, 2, 2);
    home.send(2, abort(2));

    assertThat(next.events.take()).isEqualTo(abort(2));
    assertThat(before.events).isEmpty();
  }

  @Test
  void aConnectionToAFormerPrimaryIsReplaced() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);
    Primary deposed = serve(2, 2, 1);
    home.send(2, abort(1));
    assertThat(deposed.events.take()).isEqualTo(abort(1));

    Primary next = serve(3, 2, 2);
    home.send(2, abort(2));

    assertThat(next.events.take()).isEqualTo(abort(2));
    assertThat(deposed.events.take()).isEqualTo("disconnected");
  }

  @Test
  void aShardWithoutAPrimaryIsUnreachable() throws Exception {
    open(null);
    Primary home = serve(1, 1, 1);

    home.send(3, abort(1));

    assertThat(home.events.take()).isEqualTo("unreachable 3");
  }

  @Test
  void aLargeFrameIsReportedWhileItArrives() throws Exception {
    open(null);
    Primary primary = serve(2, 2, 1);
    try (Socket socket = greet(2, 3, 2)) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      assertThat(in.readInt()).isZero();
      ByteBuf frames = Unpooled.buffer();
      MessageFraming.write(abort(1), frames);
      frames.writeInt(1 << 20).writeZero(1_000);
      socket.getOutputStream().write(ByteBufUtil.getBytes(frames));

      assertThat(primary.events.take()).isEqualTo(abort(1));
      assertThat(in.readInt()).isZero();
      assertThat(primary.loop.submit(() -> primary.lastSender.isTransferring()).get()).isTrue();
    }
    assertThat(primary.events.take()).isEqualTo("disconnected");
  }

  @Test
  void unknownVersionsShardsAndMessagesCloseTheConnection() throws Exception {
    open(null);
    serve(2, 2, 1);
    try (Socket newer = greet(2, 4, 2);
        Socket absent = greet(2, 3, 1)) {
      assertThat(newer.getInputStream().read()).isEqualTo(-1);
      assertThat(absent.getInputStream().read()).isEqualTo(-1);
    }
    for (byte[] frame : new byte[][] {{0, 0, 0, 1, 99}, {0x40, 0, 0, 1}, {-1, 0, 0, 0}}) {
      try (Socket socket = greet(2, 3, 2)) {
        assertThat(new DataInputStream(socket.getInputStream()).readInt()).isZero();
        socket.getOutputStream().write(frame);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Tag("servers")
  @Test
  void aPeerThatDoesNotReadIsGivenUp() throws Exception {
    open(null);
    Primary primary = serve(2, 2, 1);
    try (Socket socket = greet(2, 3, 2)) {
      assertThat(new DataInputStream(socket.getInputStream()).readInt()).isZero();
      ByteBuf frame = Unpooled.buffer();
      MessageFraming.write(abort(1), frame);
      socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
      assertThat(primary.events.take()).isEqualTo(abort(1));
      TransactionMessage large =
          new Executed(new AttemptId(1, 0, 0), 1, Bytes.of(new byte[1 << 20]));

      primary.run(() -> {
        for (int i = 0; i < 10_000; i++) { // more than any buffer could hold
          primary.lastSender.reply(large);
        }
      });

      assertThat(primary.events.take()).isEqualTo("disconnected");
    }
  }

  private static TransactionMessage abort(int number) {
    return new Abort(new AttemptId(1, 0, number), false);
  }

  private Socket greet(int node, int version, int shard) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.get(node - 1).peer().port());
    ByteBuf greeting = Unpooled.buffer().writeInt(MAGIC).writeByte(version).writeInt(shard);
    socket.getOutputStream().write(ByteBufUtil.getBytes(greeting));
    return socket;
  }

  private void open(@Nullable PeerTls tls) throws IOException {
    for (int i = 1; i <= 3; i++) {
      NodeId id = new NodeId("n" + i);
      ClusterTable table = new ClusterTable(id, new SystemClock());
      TransactionPort port = new TransactionPort(id, table::facts, () -> false, () -> 0);
      PeerTransport transport = new PeerTransport(io.peerIo(), tls);
      closings.add(transport::close);
      int number = freePort();
      InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), number);
      closings.add(PeerPort.open(transport, address, List.of(port.protocol()))::close);
      NodeAddress clients = new NodeAddress("127.0.0.1", 7000 + 100 * i);
      nodes.add(new MapNode(id, "", clients, new NodeAddress("127.0.0.1", number)));
      tables.add(table);
      ports.add(port);
      transports.add(transport);
    }
    ClusterMap map = Maps.of(Maps.CLUSTER, 1, nodes, 3);
    tables.forEach(table -> table.adopt(map));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /// Starts a primary, and tells all nodes.
  private Primary serve(int node, int shard, int epoch) {
    Primary primary = new Primary(loops.next());
    primary.endpoint =
        ports.get(node - 1).open(shard, epoch, primary.loop, transports.get(node - 1), primary);
    closings.add(() -> primary.run(primary.endpoint::close));
    Served served = new Served(List.of(new Tenure(shard, epoch)), List.of());
    tables.forEach(table -> table.heard(new NodeId("n" + node), served));
    return primary;
  }

  /// Records what its endpoint reports.
  private static final class Primary implements ShardEndpoint.Receiver {
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    final AtomicLong queuedBytes = new AtomicLong();
    final AtomicLong mostQueuedBytes = new AtomicLong();
    final EventLoop loop;
    ShardEndpoint endpoint;
    volatile Transport.Connection lastSender;

    Primary(EventLoop loop) {
      this.loop = loop;
    }

    void run(Runnable task) {
      loop.submit(task).syncUninterruptibly();
    }

    void send(int shard, TransactionMessage message) {
      run(() -> endpoint.send(shard, message));
    }

    @Override
    public void receive(Transport.Connection from, TransactionMessage message) {
      lastSender = from;
      events.add(message);
    }

    @Override
    public void disconnected(Transport.Connection connection) {
      events.add("disconnected");
    }

    @Override
    public void unreachable(int shard) {
      events.add("unreachable " + shard);
    }

    @Override
    public void countQueued(long bytes) {
      mostQueuedBytes.accumulateAndGet(queuedBytes.addAndGet(bytes), Math::max);
    }
  }
}
