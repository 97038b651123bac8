package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.GuardedPeer.Disk;
import io.trivet.raft.peer.HandshakeMessage.Challenge;
import io.trivet.raft.peer.HandshakeMessage.Hello;
import io.trivet.raft.peer.KnownPeers.Stage;
import io.trivet.raft.peer.Transcript.Role;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Who is accepted as a peer (ADR-0043, ADR-0044), over the loopback interface.
@Timeout(60)
final class PeerHandshakeTest {
  private static final String CLUSTER = "c0ffee";
  private static final String PASSWORD = "sesame";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Map<NodeId, NodeAddress> members = new HashMap<>();
  private final List<GuardedPeer> running = new ArrayList<>();
  private NodeAddress elsewhere;

  @BeforeEach
  void findPorts() {
    for (String id : List.of("n1", "n2", "n3")) {
      members.put(new NodeId(id), new NodeAddress("127.0.0.1", FreePort.any()));
    }
    elsewhere = new NodeAddress("127.0.0.1", FreePort.any());
  }

  @AfterEach
  void stopAll() {
    running.forEach(GuardedPeer::close);
  }

  @Test
  void nodesWithTheSamePasswordOrWithNoneAcceptEachOther() throws Exception {
    for (String password : List.of(PASSWORD, "")) {
      GuardedPeer first = start("n1", password);
      GuardedPeer second = start("n2", password);
      assertThat(List.of(first.ask("n2"), second.ask("n1"))).containsExactly("n2", "n1");
      assertThat(first.ask("n1")).as("as for a shard on the same node").isEqualTo("n1");
      stop(first);
      stop(second);
    }
  }

  @Test
  void aWrongOrMissingPasswordIsRefusedAndCountedInBothDirections() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer wrong = start("n2", "other");
    GuardedPeer without = start("n3", "");
    assertThat(List.of(wrong.ask("n1"), without.ask("n1"), first.ask("n2"), first.ask("n3")))
        .containsOnly("password");
    assertThat(first.guard.failures(PeerRefusal.PASSWORD)).isEqualTo(4);
  }

  @Test
  void nodesThatHaveMetNeedNoCommonPasswordEvenAfterRestarts() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    for (String rotated : List.of("rotated", "")) {
      first = start("n1", rotated, stop(first));
      second = start("n2", PASSWORD, stop(second));
      assertThat(List.of(first.ask("n2"), second.ask("n1"))).containsExactly("n2", "n1");
    }
  }

  @Test
  void anEmptyDiskNeedsTheCurrentPasswordAndReplacesTheOldKey() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    Disk lost = stop(second);
    first.secrets = GuardedPeer.secrets("rotated");

    GuardedPeer empty = start("n2", PASSWORD);
    assertThat(empty.ask("n1")).isEqualTo("password");
    empty.secrets = first.secrets;
    assertThat(first.ask("n2")).isEqualTo("changed_key");
    assertThat(List.of(empty.ask("n1"), first.ask("n2"))).containsExactly("n1", "n2");

    stop(empty);
    assertThat(start("n2", PASSWORD, lost).ask("n1")).isEqualTo("password");
  }

  @Test
  void unreadableKeysAreReplacedByThePassword() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    Disk disk = stop(second);
    disk.text = disk.text.replace("\nkey ", "\nkey !");
    assertThat(start("n2", PASSWORD, disk).ask("n1")).isEqualTo("n1");
  }

  @Test
  void anotherProcessAtADeadMembersAddressIsSentNoProof() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    stop(second);
    try (ServerSocket other = listen(at("n2").port())) {
      var _ = first.link("n2", new CompletableFuture<>()).connect();
      try (Socket socket = other.accept()) {
        assertThat(new DataInputStream(socket.getInputStream()).readInt())
            .isEqualTo(HandshakeMessage.MAGIC);
        assertThat(read(socket)).startsWith("hello ");
        String key = NodeKey.generate(RANDOM).publicText();
        assertThat(exchange(socket, new Challenge(key, "n", "p", null, false).text()))
            .isEqualTo("refused changed_key");
      }
    }
  }

  @Test
  void aProofCountsOnlyInItsOwnHandshakeAndRole() throws Exception {
    start("n1", PASSWORD);
    NodeKey key = NodeKey.generate(RANDOM);
    String hello = new Hello(key.publicText(), "nonce", null).text();
    String recorded;
    try (Socket socket = begin("n1")) {
      recorded = proof(key, hello, exchange(socket, hello), Role.CONNECTOR);
      assertThat(exchange(socket, recorded)).startsWith("proof ");
    }
    try (Socket socket = begin("n1")) {
      assertThat(exchange(socket, hello)).startsWith("challenge ");
      assertThat(exchange(socket, recorded)).isEqualTo("refused password");
    }
    try (Socket socket = begin("n1")) {
      String reflected = proof(key, hello, exchange(socket, hello), Role.ACCEPTOR);
      assertThat(exchange(socket, reflected)).isEqualTo("refused password");
    }
  }

  @Test
  void aKnownPublicKeyIsWorthNothingWithoutItsPrivateOne() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    String hello =
        new Hello(second.guard.ownKey(), "n", second.guard.claimTo(new NodeId("n1"), null)).text();
    try (Socket socket = begin("n1")) {
      String proof =
          proof(NodeKey.generate(RANDOM), hello, exchange(socket, hello), Role.CONNECTOR);
      assertThat(exchange(socket, proof)).isEqualTo("refused password");
    }
  }

  @Test
  void aNodeWithoutAMapNeedsThePasswordAndReachesOnlyTheProtocolForIt() throws Exception {
    start("n1", PASSWORD);
    start("n2", "");
    assertThat(seek("n1", PASSWORD)).isEqualTo("map");
    assertThat(seek("n2", "")).isEqualTo("map");
    for (List<String> wrong : List.of(List.of("n1", ""), List.of("n2", PASSWORD))) {
      assertThatThrownBy(() -> seek(wrong.getFirst(), wrong.getLast()))
          .hasMessage(PeerRefusal.PASSWORD.explanation());
    }
  }

  @Test
  void manyWrongPasswordsStopFurtherAttemptsForASecondButNoKnownNode() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(second.ask("n1")).isEqualTo("n1");
    for (int i = 0; i < PasswordAttempts.FAILURES_PER_ADDRESS; i++) {
      assertThat(seek("n1", PASSWORD)).isEqualTo("map");
      assertThatThrownBy(() -> seek("n1", "mistyped")).isInstanceOf(PeerRefusedException.class);
    }
    assertThatThrownBy(() -> seek("n1", PASSWORD)).isInstanceOf(PeerRefusedException.class);
    assertThat(second.ask("n1")).isEqualTo("n1");
    first.nowNs += 1_000_000_000;
    assertThat(seek("n1", PASSWORD)).isEqualTo("map");
  }

  @Test
  void invalidProofsOfAKeyCountAsFailuresButNeverAgainstAKnownNode() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(second.ask("n1")).isEqualTo("n1");
    Hello known =
        new Hello(second.guard.ownKey(), "n", second.guard.claimTo(new NodeId("n1"), null));
    for (Hello hello :
        List.of(new Hello(NodeKey.generate(RANDOM).publicText(), "n", null), known)) {
      for (int i = 0; i < PasswordAttempts.FAILURES_PER_ADDRESS; i++) {
        try (Socket socket = begin("n1")) {
          assertThat(exchange(socket, hello.text())).startsWith("challenge ");
          assertThat(exchange(socket, "proof x")).isEqualTo("refused password");
        }
      }
    }
    assertThatThrownBy(() -> seek("n1", PASSWORD)).isInstanceOf(PeerRefusedException.class);
    assertThat(second.ask("n1")).isEqualTo("n1");
    first.nowNs += 1_000_000_000;
    assertThat(seek("n1", PASSWORD)).isEqualTo("map");
  }

  @Test
  void eachWrongPasswordOfAProofCounts() throws Exception {
    start("n1", PASSWORD);
    List<String> wrong =
        IntStream.range(0, PasswordAttempts.FAILURES_PER_ADDRESS).mapToObj(i -> "p" + i).toList();
    assertThatThrownBy(() -> seek(at("n1"), new PeerSecrets(wrong, true)))
        .isInstanceOf(PeerRefusedException.class);
    assertThatThrownBy(() -> seek("n1", PASSWORD)).isInstanceOf(PeerRefusedException.class);
  }

  @Test
  void aProofOfMorePasswordsThanAnyNodeHasIsMalformed() throws Exception {
    start("n1", PASSWORD);
    try (Socket socket = begin("n1")) {
      exchange(socket, new Hello(NodeKey.generate(RANDOM).publicText(), "n", null).text());
      assertThat(exchange(socket, "proof key" + " x".repeat(PeerSecrets.MOST + 1)))
          .isEqualTo("refused malformed");
    }
  }

  @Test
  void aRelayBetweenANodeAndItsSeedCanNeitherReadNorAlterTheReply() throws Exception {
    start("n1", PASSWORD);
    for (int flip = 0; flip <= 1; flip++) {
      try (ServerSocket relay = listen(0);
          ExecutorService threads = Executors.newSingleThreadExecutor()) {
        Future<String> answer =
            threads.submit(() -> seek(address(relay), GuardedPeer.secrets(PASSWORD)));
        try (Socket node = relay.accept();
            Socket seed = begin("n1")) {
          node.getInputStream().skipNBytes(Integer.BYTES);
          for (int message = 0; message < 2; message++) {
            node.getOutputStream().write(HandshakeMessage.frame(exchange(seed, read(node))));
          }
          seed.getOutputStream().write(node.getInputStream().readNBytes(Integer.BYTES));
          seed.shutdownOutput();
          byte[] reply = seed.getInputStream().readAllBytes();
          assertThat(new String(reply, US_ASCII)).doesNotContain("map");
          reply[Integer.BYTES] ^= (byte) flip;
          node.getOutputStream().write(reply);
        }
        if (flip == 0) {
          assertThat(answer.get()).isEqualTo("map");
        } else {
          assertThatThrownBy(answer::get).hasMessageContaining(PeerRefusal.MALFORMED.explanation());
        }
      }
    }
  }

  @Test
  void garbageEndsTheConnectionAndNothingElse() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    SplittableRandom random = new SplittableRandom(37);
    List<String> words = List.of("hello", "proof", "refused", "challenge", "n1", "", "\n", CLUSTER);
    for (int i = 0; i < 100; i++) {
      try (Socket socket = begin("n1")) {
        List<String> text = random.ints(i % 10, 0, words.size()).mapToObj(words::get).toList();
        String answer = exchange(socket, String.join(" ", text));
        assertThat(answer.startsWith("challenge") ? exchange(socket, "proof x") : answer)
            .startsWith("refused ");
      }
    }
    try (Socket socket = begin("n1")) {
      new DataOutputStream(socket.getOutputStream()).writeShort(HandshakeMessage.MAX_BYTES + 1);
      assertThat(read(socket)).isEqualTo("refused malformed");
    }
    assertThat(first.guard.failures(PeerRefusal.MALFORMED)).isPositive();
    assertThat(start("n2", PASSWORD).ask("n1")).isEqualTo("n1");
  }

  @Test
  void anotherNodeOrClusterAtAnAddressIsNotTakenForTheMember() throws Exception {
    GuardedPeer first = start("n1", "");
    add(new GuardedPeer(CLUSTER, "n3", members, at("n2"), "", new Disk(), Stage.UPGRADED));
    add(new GuardedPeer("other", "n3", members, at("n3"), "", new Disk(), Stage.UPGRADED));
    assertThat(List.of(first.ask("n2"), first.ask("n3")))
        .containsExactly("other_node", "other_cluster");
    assertThat(copy("n4", new Disk()).ask("n1")).isEqualTo("not_a_member");
  }

  @Test
  void aRestoredOrClonedNodeIsRefusedWhetherOrNotTheMemberRuns() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    Disk disk = stop(second);
    for (Disk copied : List.of(new Disk(), disk.copy())) {
      GuardedPeer copy = copy("n2", copied);
      assertThat(copy.ask("n1")).isEqualTo("unreachable");
      second = start("n2", "an older password", disk);
      assertThat(copy.ask("n1")).isEqualTo("duplicate");
      assertThat(copy.ask("n2")).isIn("duplicate", "changed_key");
      assertThat(second.ask("n1")).as("its key still counts").isEqualTo("n1");
      stop(second);
      stop(copy);
    }
  }

  @Test
  void aMemberThatOthersReachIsAcceptedByOneThatCannot() throws Exception {
    GuardedPeer first = start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    assertThat(first.ask("n2")).isEqualTo("n2");
    second = start("n2", PASSWORD, stop(second));
    Map<NodeId, NodeAddress> blocked = new HashMap<>(members);
    blocked.put(new NodeId("n2"), elsewhere);
    add(new GuardedPeer(CLUSTER, "n1", blocked, at("n1"), PASSWORD, stop(first), Stage.UPGRADED));
    assertThat(second.ask("n1")).isEqualTo("unreachable");
    assertThat(start("n3", PASSWORD).ask("n2")).isEqualTo("n2");
    assertThat(second.ask("n1")).isEqualTo("n1");
  }

  @Test
  void theOldHandshakeEndsForGoodInBothDirectionsWhenVersionThreeIsAgreed() throws Exception {
    GuardedPeer first = start("n1", PASSWORD, new Disk(), Stage.UPGRADING);
    GuardedPeer older = start("n2", "", new Disk(), null);
    assertThat(first.ask("n2")).as("it might be a clone").isEqualTo("unreachable");
    assertThat(List.of(older.ask("n1"), first.ask("n2"))).containsExactly("n1", "n2");
    first.guard.agreedOn(2);
    CompletableFuture<String> answer = new CompletableFuture<>();
    Channel inbound = older.link("n1", answer).connect().get();
    inbound.writeAndFlush(Unpooled.copyInt(GuardedPeer.MAGIC));
    assertThat(answer.get()).isEqualTo("n1");
    Channel outbound = first.link("n2", new CompletableFuture<>()).connect().get();

    first.guard.agreedOn(3);
    inbound.closeFuture().sync();
    outbound.closeFuture().sync();
    first = start("n1", PASSWORD, stop(first), Stage.UPGRADING);
    assertThat(List.of(older.ask("n1"), first.ask("n2"))).containsExactly("cut", "closed");
    assertThat(first.guard.failures(PeerRefusal.OLD_HANDSHAKE)).isOne();
  }

  @Test
  void nodesWithDifferentPasswordsComeThroughTheUpgrade() throws Exception {
    GuardedPeer first = start("n1", PASSWORD, new Disk(), Stage.UPGRADING);
    GuardedPeer second = start("n2", "other", new Disk(), Stage.UPGRADING);
    assertThat(first.ask("n2")).isEqualTo("n2");
    first.guard.agreedOn(3);
    second.guard.agreedOn(3);
    assertThat(second.ask("n1")).isEqualTo("n1");
  }

  @Test
  void aNewNodeAcceptsTheOldHandshakeOnlyWithoutAPassword() throws Exception {
    GuardedPeer first = start("n1", PASSWORD, new Disk(), Stage.UNKNOWN);
    GuardedPeer older = start("n2", "", new Disk(), null);
    assertThat(List.of(older.ask("n1"), first.ask("n2"))).containsExactly("cut", "closed");
    first.secrets = PeerSecrets.NONE;
    assertThat(List.of(older.ask("n1"), first.ask("n2"))).containsExactly("n1", "n2");
  }

  @Test
  void aNewNodeThatRestartsBeforeItHasMetAPeerStillRefusesTheOldHandshake() throws Exception {
    Disk disk = stop(start("n1", PASSWORD, new Disk(), Stage.UNKNOWN));
    start("n1", PASSWORD, disk, Stage.UPGRADING); // what its Raft directory alone suggests
    assertThat(start("n2", "", new Disk(), null).ask("n1")).isEqualTo("cut");
  }

  @Test
  void idleConnectionsWithoutAPasswordKeepNoMemberOut() throws Exception {
    start("n1", PASSWORD);
    GuardedPeer second = start("n2", PASSWORD);
    Channel established = second.link("n1", new CompletableFuture<>()).connect().get();
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        idle.add(new Socket(at("n1").host(), at("n1").port()));
      }
      assertThat(start("n3", PASSWORD).ask("n1")).isEqualTo("n1");
      assertThat(established.isActive()).isTrue();
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void closingALinkGivesUpAHandshakeThatIsNotAnswered() throws Exception {
    try (ServerSocket hung = listen(at("n2").port())) {
      PeerLink link = start("n1", "").link("n2", new CompletableFuture<>());
      CompletableFuture<Channel> connected = link.connect();
      try (Socket socket = hung.accept()) {
        link.close();
        assertThat(connected).isCompletedExceptionally();
        socket.setSoTimeout(3_000);
        assertThat(socket.getInputStream().readAllBytes().length).isLessThan(300);
      }
    }
  }

  private GuardedPeer start(String id, String password) throws IOException {
    return start(id, password, new Disk());
  }

  private GuardedPeer start(String id, String password, Disk disk) throws IOException {
    return start(id, password, disk, Stage.UPGRADED);
  }

  private GuardedPeer start(String id, String password, Disk disk, @Nullable Stage stage)
      throws IOException {
    return add(new GuardedPeer(CLUSTER, id, members, at(id), password, disk, stage));
  }

  /// A process with the configuration of a member, on another machine.
  private GuardedPeer copy(String id, Disk disk) throws IOException {
    return add(new GuardedPeer(CLUSTER, id, members, elsewhere, PASSWORD, disk, Stage.UPGRADED));
  }

  private GuardedPeer add(GuardedPeer peer) {
    running.add(peer);
    return peer;
  }

  private Disk stop(GuardedPeer peer) {
    running.remove(peer);
    peer.close();
    return peer.disk;
  }

  private String seek(String seed, String password) throws IOException {
    return seek(at(seed), GuardedPeer.secrets(password));
  }

  private static String seek(NodeAddress seed, PeerSecrets secrets) throws IOException {
    try (Socket socket = new Socket(seed.host(), seed.port())) {
      SeedHandshake handshake = SeedHandshake.run(socket, secrets, RANDOM);
      new DataOutputStream(socket.getOutputStream()).writeInt(GuardedPeer.MAGIC);
      return new String(handshake.reply(3), US_ASCII);
    }
  }

  private static String proof(NodeKey key, String hello, String challenge, Role role)
      throws Exception {
    String theirs = HandshakeMessage.read(challenge, Challenge.class).key();
    return new Transcript(key.sharedWith(theirs), hello, challenge)
        .prove(role, List.of(PASSWORD))
        .text();
  }

  private Socket begin(String id) throws IOException {
    Socket socket = new Socket(at(id).host(), at(id).port());
    socket.setTcpNoDelay(true);
    new DataOutputStream(socket.getOutputStream()).writeInt(HandshakeMessage.MAGIC);
    return socket;
  }

  private static String exchange(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(HandshakeMessage.frame(text));
    return read(socket);
  }

  private static String read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return new String(in.readNBytes(in.readUnsignedShort()), US_ASCII);
  }

  private NodeAddress at(String id) {
    return members.get(new NodeId(id));
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
  }

  private static NodeAddress address(ServerSocket socket) {
    return new NodeAddress("127.0.0.1", socket.getLocalPort());
  }
}
