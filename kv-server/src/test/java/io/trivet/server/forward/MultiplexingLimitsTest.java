package io.trivet.server.forward;

import static io.trivet.server.forward.LiveMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.trivet.raft.PeerVersions;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PauseControl;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The primary's end of a multiplexed connection, as another node sees it: its markers, and what
/// bounds the requests that wait there (I36). Writes are paused at first.
@Timeout(60)
final class MultiplexingLimitsTest {
  private record Sent(int client, String requests) {}

  private final CompletableFuture<Channel> taken = new CompletableFuture<>();
  private LiveMembers members;
  private NodeFixture primary;
  private Socket socket;
  private BufferedReader in;
  private String key;

  @BeforeEach
  void connect() throws IOException {
    members = new LiveMembers();
    primary = members.member(2, 2).node();
    key = members.key(2, 1);
    members.replace(
        2,
        2,
        (channel, protocol) -> {
          members.member(2, 2).listener().take(channel, protocol);
          taken.complete(channel);
        });
    socket = members.peerSocket(2);
    socket.setSoTimeout(20_000);
    in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    write(greeting());
    assertThat(in.readLine()).startsWith(":");
    primary.access().pauses().pause(PauseControl.Scope.WRITE, 600_000);
  }

  private ByteBuf greeting() {
    int version = PeerVersions.KNOWN.newest();
    return new Greeting(version, members.shard(2).id(), 2, null, 0, true, LostRequests.NONE)
        .encode();
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    members.close();
  }

  @Test
  void markersAppearOnlyWhenARequestWaits() throws IOException {
    send(new Sent(1, "STRLEN " + key), new Sent(2, "PING"));
    assertThat(lines(2)).containsExactly(":0", "+PONG");

    send(new Sent(1, "INCR " + key), new Sent(2, "PING"), new Sent(1, "STRLEN " + key));
    assertThat(lines(6)).containsExactly("@1", "&3", "@0", "&4", "@1", "+PONG");

    primary.access().pauses().unpause();
    assertThat(lines(3)).containsExactly("@0", ":1", ":1");
  }

  @Test
  void nothingOvertakesARequestForAllClients() throws IOException {
    send(new Sent(BatchHeader.ALL_CLIENTS, "INCR " + key), new Sent(2, "STRLEN " + key));
    await(this::isStalled);

    primary.access().pauses().unpause();
    assertThat(lines(2)).containsExactly(":1", ":1");
  }

  /// Client 1 publishes in the shared session, which client 2 then takes with it. The second
  /// message may leave at once, while the gate has yet to release the first.
  @Test
  void aClientsMessagesKeepTheirOrderAcrossSessions() throws IOException {
    primary.access().pauses().unpause();
    members.relayFrom(2, 2);
    String publish = "EVAL \"redis.call('publish', 'news', ARGV[1])\" 1 " + key + " ";
    String cold = members.key(2, 2);
    primary.disk().put(0, cold, "v");
    try (RedisTalk subscriber = members.talk()) {
      subscriber.ask("SUBSCRIBE", "news");
      send(new Sent(1, "INCR " + key));
      assertThat(replies(1)).containsExactly(":1");
      primary.mayAnswer(false);
      primary.disk().hold();
      send(new Sent(1, publish + "first"), new Sent(2, "GET " + cold));
      await(primary.disk()::isAwaited);

      Channel channel = taken.join();
      ByteBuf second = Unpooled.directBuffer().writeBytes(batch(new Sent(1, publish + "second")));
      channel
          .eventLoop()
          .execute(() -> {
            primary.mayAnswer(true);
            channel.pipeline().fireChannelRead(second);
          });

      assertThat(List.of(subscriber.next(), subscriber.next()))
          .containsExactly("[message, news, first]", "[message, news, second]");
    } finally {
      primary.disk().release();
    }
  }

  @Tag("servers")
  @Test
  void malformedHeaderClosesTheConnection() throws IOException {
    write(Unpooled.buffer().writeInt(-1));

    assertThat(in.readLine()).isNull();
    await(() -> sessions() == 0);
  }

  /// All clients of the primary may take 64 MiB, beyond which the largest would be closed.
  @Tag("servers")
  @Test
  void readingStopsBeforeWaitingRequestsExhaustClientMemory() throws IOException {
    String field = "f".repeat(1 << 20);
    String request =
        "*3\r\n$4\r\nHDEL\r\n$%d\r\n%s\r\n$%d\r\n%s"
            .formatted(key.length(), key, field.length(), field);
    Runnable sendAll = () -> IntStream.rangeClosed(1, 80).forEach(i -> send(new Sent(i, request)));
    CompletableFuture<?> sending =
        CompletableFuture.runAsync(sendAll, task -> new Thread(task).start());
    await(() -> isStalled() || sending.isDone());
    assertThat(sessions()).isBetween(16, 48);

    primary.access().pauses().unpause();
    assertThat(replies(80)).containsOnly(":0");
  }

  @Tag("servers")
  @Test
  void readingResumesWhenOtherClientsFreeTheirMemory() throws IOException {
    try (Socket other = members.peerSocket(2)) {
      other.getOutputStream().write(ByteBufUtil.getBytes(greeting()));
      assertThat(other.getInputStream().read()).isEqualTo(':');
      ByteBuf unfinished = Unpooled.buffer().writeInt(1).writeInt(1).writeInt(50 << 20);
      unfinished.writeCharSequence("*2\r\n$4\r\nECHO\r\n$36000000\r\n", StandardCharsets.US_ASCII);
      other.getOutputStream().write(ByteBufUtil.getBytes(unfinished.writeZero(35_000_000)));
      await(() -> primary.lastAccepted().buffers().isClientMemoryShort());

      send(new Sent(1, "INCR " + key), new Sent(2, "PING"));
      await(this::isStalled);
      for (int task = 0; task < 3; task++) { // the end of that turn would try again by itself
        taken.join().eventLoop().submit(() -> {}).syncUninterruptibly();
      }
    }

    assertThat(replies(1)).containsExactly("+PONG");
  }

  @Tag("servers")
  @Test
  void sessionsAreLimitedAndClosedWhenUnused() throws IOException {
    send(
        IntStream.rangeClosed(1, 4_200)
            .mapToObj(i -> new Sent(i, "INCR " + key))
            .toArray(Sent[]::new));
    await(this::isStalled);
    assertThat(sessions()).isEqualTo(4_096);

    primary.access().pauses().unpause();
    assertThat(replies(4_200)).doesNotHaveDuplicates().contains(":4200");
    await(() -> sessions() == 1);
    send(new Sent(1, "INCR " + key));
    assertThat(replies(1)).containsExactly(":4201");
  }

  private boolean isStalled() {
    return !taken.join().config().isAutoRead();
  }

  private int sessions() {
    return primary.access().clients().nodeCount();
  }

  private void send(Sent... parcels) {
    write(batch(parcels));
  }

  private static ByteBuf batch(Sent... parcels) {
    ByteBuf batch = Unpooled.buffer().writeInt(parcels.length);
    for (Sent parcel : parcels) {
      batch.writeInt(parcel.client()).writeInt(parcel.requests().length() + 2);
    }
    for (Sent parcel : parcels) {
      batch.writeCharSequence(parcel.requests() + "\r\n", StandardCharsets.US_ASCII);
    }
    return batch;
  }

  private void write(ByteBuf bytes) {
    try {
      socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> lines(int count) throws IOException {
    List<String> lines = new ArrayList<>();
    while (lines.size() < count) {
      lines.add(in.readLine());
    }
    return lines;
  }

  /// The next lines, without the markers that assign them.
  private List<String> replies(int count) throws IOException {
    List<String> replies = new ArrayList<>();
    while (replies.size() < count) {
      String line = in.readLine();
      if (!line.startsWith("@") && !line.startsWith("&")) {
        replies.add(line);
      }
    }
    return replies;
  }
}
