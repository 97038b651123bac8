package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.net.Listener;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A machine that is gone closes nothing. What it has forwarded must not wait for long: its BLPOP
/// would take an element for nobody.
@Timeout(60)
@Tag("servers")
final class VanishedNodeTest {
  private static final String KEEP_ALIVE_TIMER = "02";
  private static final int TICKS_PER_SECOND = 100;

  /// IP_MINTTL: the kernel drops all packets for a socket that have fewer.
  private static final IntegerUnixChannelOption LEAST_HOPS_LEFT =
      new IntegerUnixChannelOption("IP_MINTTL", 0, 21);

  @Test
  void bothEndsOfALaneSoonAskForEachOther() throws Exception {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      Channel lane = lane(members, client);
      assertThat(ticksToProbe(lane.localAddress(), lane.remoteAddress()))
          .isLessThanOrEqualTo(2 * TICKS_PER_SECOND);
      assertThat(ticksToProbe(lane.remoteAddress(), lane.localAddress()))
          .isLessThanOrEqualTo(2 * TICKS_PER_SECOND);
    }
  }

  /// As behind a firewall that has forgotten the connection: its node is heard, and serves.
  @Test
  void aWriteIntoALaneThatSwallowsItIsInDoubtSoon() throws Exception {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      Channel lane = lane(members, client);
      assertThat(lane.config().setOption(LEAST_HOPS_LEFT, 255)).isTrue();

      assertThat(client.ask("SET", members.key(2, 1), "lost")).asString().contains("INDOUBT");
      assertThat(client.ask("GET", members.key(2, 1))).isEqualTo("v");
    }
  }

  /// Keep-alive is silent at the primary's end, too, while a reply is on its way.
  @Test
  void aWriteThatWaitsBehindASwallowedReplyEndsWithItsLane() throws Exception {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk();
        RedisTalk operator = talk(members.member(2, 2).listener())) {
      Channel lane = lane(members, client);
      String key = members.key(2, 1);
      assertThat(operator.ask("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("OK");
      lane.eventLoop().submit(() -> lane.pipeline().addFirst(new DeafAfterRequests())).sync();

      String requests = "GET " + key + "\r\nSET " + key + " late\r\n";
      client.send(requests.getBytes(StandardCharsets.US_ASCII));
      assertThat(client.next()).isEqualTo("v");
      assertThat(client.next()).contains("INDOUBT");
      boolean hasEnded = lane.closeFuture().await(10, TimeUnit.SECONDS);
      assertThat(operator.ask("CLIENT", "UNPAUSE")).isEqualTo("OK");
      members.member(2, 2).listener().passLoops().join();

      assertThat(client.ask("GET", key)).isEqualTo("v");
      assertThat(hasEnded).isTrue();
    }
  }

  private static final class DeafAfterRequests extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ctx.channel().config().setOption(LEAST_HOPS_LEFT, 255);
      ctx.fireChannelRead(message);
    }
  }

  private static RedisTalk talk(Listener member) throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    member.bind(new ListenAddress(new InetSocketAddress(host, 0), false), 10);
    return new RedisTalk(new Socket(host, member.addresses().getFirst().getPort()));
  }

  /// The primary's end of the lane over which the client has set a key.
  private static Channel lane(LiveMembers members, RedisTalk client) throws Exception {
    members.raisePeerVersion();
    Listener primary = members.member(2, 2).listener();
    CompletableFuture<Channel> taken = new CompletableFuture<>();
    members.replace(
        2,
        2,
        (channel, protocol) -> {
          primary.take(channel, protocol);
          taken.complete(channel);
        });
    assertThat(client.ask("SET", members.key(2, 1), "v")).isEqualTo("OK");
    return taken.get();
  }

  /// As the kernel tells it, once all is acknowledged: until then it shows another timer.
  private static long ticksToProbe(SocketAddress from, SocketAddress to) throws IOException {
    while (true) {
      String[] timer = timer(from, to);
      if (timer[0].equals(KEEP_ALIVE_TIMER)) {
        return Long.parseLong(timer[1], 16);
      }
      if (timer[0].equals("00")) {
        return Long.MAX_VALUE;
      }
    }
  }

  private static String[] timer(SocketAddress from, SocketAddress to) throws IOException {
    for (Path table : List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] fields = line.strip().split("\\s+");
        if (fields[1].endsWith(port(from)) && fields[2].endsWith(port(to))) {
          return fields[5].split(":", 2);
        }
      }
    }
    throw new AssertionError("no such connection");
  }

  private static String port(SocketAddress address) {
    return ":%04X".formatted(((InetSocketAddress) address).getPort());
  }
}
