package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPort;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.Contact;
import io.trivet.raft.peer.PeerPulse.State;
import io.trivet.raft.peer.PeerSecrets;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes that talk over the loopback interface.
@Tag("servers")
final class NodeTalkTest {
  private static final String WELCOME = "want " + PeerVersions.KNOWN;

  /// A node that serves what a test says, and takes each newer map.
  private final class TalkingNode implements AutoCloseable {
    private final MapNode place;
    private final ClusterTable table;
    private final List<Tenure> tenures = new CopyOnWriteArrayList<>();
    private final PeerTransport transport;
    private final PeerPulse pulse = new PeerPulse();
    private final PeerPort port;
    private final NodeTalk talk;
    private volatile boolean isWell = true;

    TalkingNode(MapNode place, PeerVersions versions) throws IOException {
      this.transport = new PeerTransport(PeerIo.nio(), null, versions);
      this.place = place;
      this.table = new ClusterTable(place.id(), new SystemClock());
      TalkPort talks = new TalkPort();
      this.port =
          PeerPort.open(
              transport,
              new InetSocketAddress(place.peer().host(), place.peer().port()),
              List.of(talks.protocol()));
      this.talk =
          new NodeTalk(
              transport,
              null,
              table,
              () -> new Served(tenures, List.of()),
              table::adopt,
              pulse,
              new PortWatch(
                  table, Runnable::run, transport.eventLoop(), tenure -> {}, new SystemClock()),
              new AddressWatch(table, _ -> place.client(), () -> null),
              () -> isWell,
              new SystemClock());
      talks.open(talk);
    }

    void serve(int shard, int epoch) {
      tenures.add(new Tenure(shard, epoch));
      talk.tell();
    }

    ShardFacts shard(int number) {
      ShardFacts shard = table.facts().shard(number);
      if (shard == null) {
        throw new AssertionError("no shard " + number + " on " + place.id());
      }
      return shard;
    }

    boolean sees(int shard, int epoch, String primary) {
      ShardFacts facts = shard(shard);
      return facts.isServed()
          && facts.epoch() == epoch
          && facts.primary().isOn(new NodeId(primary));
    }

    boolean is(int node, State state) {
      return pulse.of(places.get(node - 1).peer()) == state;
    }

    boolean has(int node, Contact contact) {
      return pulse.contact(places.get(node - 1).peer()) == contact;
    }

    @Override
    public void close() {
      talk.close();
      port.close();
      transport.close();
    }
  }

  private final List<MapNode> places = new ArrayList<>();
  private final List<TalkingNode> nodes = new ArrayList<>();

  @BeforeEach
  void findPorts() throws IOException {
    List<ServerSocket> taken = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      taken.add(free);
      places.add(
          new MapNode(
              new NodeId("n" + i),
              "",
              new NodeAddress("127.0.0.1", 7000 + 100 * i),
              new NodeAddress("127.0.0.1", free.getLocalPort())));
    }
    for (ServerSocket free : taken) {
      free.close();
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(TalkingNode::close);
  }

  private TalkingNode start(int number) throws IOException {
    return start(number, PeerVersions.KNOWN);
  }

  private TalkingNode start(int number, PeerVersions versions) throws IOException {
    TalkingNode node = new TalkingNode(places.get(number - 1), versions);
    nodes.add(node);
    return node;
  }

  private ClusterMap map(long version, int count) {
    return Maps.of(Maps.CLUSTER, version, places.subList(0, count), 3);
  }

  @Test
  void allHearAtOnceWhoServes() throws IOException {
    List<TalkingNode> all = List.of(start(1), start(2), start(3));
    all.forEach(node -> node.table.adopt(map(1, 3)));
    all.get(0).serve(1, 4);
    all.get(2).serve(3, 2);
    for (TalkingNode node : all) {
      Await.until("shards served", () -> node.sees(1, 4, "n1") && node.sees(3, 2, "n3"));
      assertThat(node.shard(2).isServed()).isFalse();
    }
    all.get(0).tenures.clear();
    all.get(0).talk.tell();
    all.get(1).serve(1, 5);
    for (TalkingNode node : all) {
      Await.until("the new primary", () -> node.sees(1, 5, "n2"));
    }
  }

  @Test
  void nodeThatIsGoneServesNothingAtOnceAndIsHeardAgain() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    first.table.adopt(map(1, 3));
    second.table.adopt(map(1, 3));
    second.serve(2, 1);
    Await.until("served", () -> first.sees(2, 1, "n2"));
    long beforeNs = System.nanoTime();
    second.close();
    Await.until("not served", () -> !first.shard(2).isServed());
    assertThat(System.nanoTime() - beforeNs).isLessThan(ClusterTable.FRESH_MS * 1_000_000L);
    assertThat(first.shard(2).primary().isOn(new NodeId("n2"))).isTrue();
    TalkingNode again = start(2);
    again.table.adopt(map(1, 3));
    again.serve(2, 3);
    Await.until("served again", () -> first.sees(2, 3, "n2"));
  }

  @Test
  void nodeLearnsFromAThirdOneOfAPrimaryThatItDoesNotHear() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    TalkingNode third = start(3);
    ClusterMap right = map(1, 3);
    MapNode missed = second.place;
    places.set(1, new MapNode(missed.id(), "", missed.client(), places.get(3).peer()));
    first.table.adopt(map(1, 3)); // it looks for the second where nobody listens
    second.table.adopt(right); // only now, or the first might hear of this map before its own
    third.table.adopt(right);
    first.serve(1, 4);
    Await.until("reported", () -> second.shard(1).isReported());
    assertThat(second.shard(1).primary().isOn(first.place.id())).isTrue();
    assertThat(second.shard(1).isServed()).isFalse();
  }

  @Test
  void nodesKnowWhichOthersBeat() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    first.table.adopt(map(1, 3));
    second.table.adopt(map(1, 3));
    Await.until("both beat", () -> first.is(2, State.BEATS) && second.is(1, State.BEATS));
    second.isWell = false;
    Await.until("one hangs", () -> first.is(2, State.GONE));
    second.isWell = true;
    Await.until("it goes on", () -> first.is(2, State.BEATS));
    assertThat(first.is(3, State.UNKNOWN)).isTrue();
    second.close();
    Await.until("one is gone", () -> first.is(2, State.GONE));
    start(2).table.adopt(map(1, 3));
    Await.until("it is back", () -> first.is(2, State.BEATS));
    List<MapNode> others = List.of(places.get(0), places.get(2), places.get(3));
    first.table.adopt(Maps.of(Maps.CLUSTER, 2, others, 3));
    Await.until("it is no part of the cluster", () -> first.is(2, State.GONE));
  }

  @Test
  void warningOfPausesReachesOthersAndEndsWhenTheDiskHangs() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    ClusterMap map = map(1, 3).nextWith(ClusterMap.PEER_VERSION, "4");
    first.table.adopt(map);
    second.table.adopt(map);
    second.talk.warnOfPauses(() -> true);
    Await.until(
        "warned", () -> first.talk.expectsPauses() && first.pulse.mayPause(second.place.peer()));
    second.isWell = false;
    Await.until("withdrawn", () -> !first.talk.expectsPauses() && first.is(2, State.GONE));
  }

  /// As behind a firewall, or where a node listens on another port than the map has.
  @Test
  void nodeKnowsThatItReachesAnotherAndIsNotReached() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    first.table.adopt(map(1, 3));
    second.table.adopt(map(1, 3));
    Await.until("they speak", () -> first.has(2, Contact.MUTUAL) && second.has(1, Contact.MUTUAL));
    assertThat(first.has(3, Contact.NONE)).isTrue();
    first.port.close();
    Await.until("one is not reached", () -> first.has(2, Contact.ONE_WAY));
    assertThat(second.has(1, Contact.MUTUAL)).isTrue();
  }

  @Test
  void newestMapReachesAllNewNodesToo() throws IOException {
    List<TalkingNode> old = List.of(start(1), start(2), start(3));
    old.forEach(node -> node.table.adopt(map(1, 3)));
    TalkingNode joins = start(4); // has no map: the others will come
    old.getFirst().table.adopt(map(2, 4));
    for (TalkingNode node : nodes) {
      Await.until("the newest map", () -> map(2, 4).equals(node.table.facts().map()));
    }
    joins.serve(2, 7);
    Await.until("the new node is heard", () -> old.get(2).sees(2, 7, "n4"));
    old.get(2).table.adopt(map(3, 3));
    Await.until("the node that left is not talked to", () -> links(old.get(1)).size() == 2);
    Await.until("and knows it", () -> map(3, 3).equals(joins.table.facts().map()));
  }

  private static List<NodeLinkFacts> links(TalkingNode node) {
    return node.talk.links().stream().filter(NodeLinkFacts::isOutgoing).toList();
  }

  @Test
  void seedsMapIsOnlyForANodeThatItHasAtThatPlaceAndThatIsMissing() throws Exception {
    TalkingNode seed = start(1);
    seed.table.adopt(map(1, 3));
    assertThat(seek("n2", 2)).isEqualTo(map(1, 3));
    assertThatThrownBy(() -> seek("n4", 4)).hasMessage("its map has no node n4");
    assertThatThrownBy(() -> seek("n2", 4)).hasMessageContaining("n2 at " + places.get(1).peer());
    start(2).table.adopt(map(1, 3));
    Await.until("they speak", () -> seed.has(2, Contact.MUTUAL));
    assertThatThrownBy(() -> seek("n2", 2)).hasMessage("another n2 runs");
  }

  @Test
  void machineWithACopyOfAnothersConfigurationTakesNoMap() throws Exception {
    TalkingNode seed = start(1);
    seed.talk.close(); // it still answers, and connects to nobody
    MapNode second = places.get(1);
    NodeAddress elsewhere = new NodeAddress("192.0.2.1", second.peer().port());
    places.set(1, new MapNode(second.id(), "", second.client(), elsewhere));
    seed.table.adopt(map(1, 3));
    assertThatThrownBy(() -> seek("n2", 2)).hasMessageContaining("n2 at " + elsewhere);
  }

  /// Asks the first node, under a name and from the peer port of a place.
  private ClusterMap seek(String id, int place) throws Exception {
    int port = places.get(place - 1).peer().port();
    Config config = ConfigLoader.load(null, List.of("--node-id=" + id, "--cluster-port=" + port));
    return new Seeds(config, () -> PeerSecrets.NONE, new SecureRandom())
        .ask(places.getFirst().peer());
  }

  @Test
  void clustersDoNotMix() throws IOException {
    TalkingNode first = start(1);
    TalkingNode second = start(2);
    first.table.adopt(map(5, 3));
    ClusterMap other = Maps.of("d".repeat(40), 1, places.subList(0, 3), 3);
    second.table.adopt(other);
    first.serve(1, 9);
    try (Socket raw = connect(second)) {
      say(raw, "hello 1 " + Maps.CLUSTER + " n3");
      assertThat(raw.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(second.table.facts().map()).isEqualTo(other);
    assertThat(second.shard(1).epoch()).isZero();
  }

  @Test
  void eachTwoNodesSettleOnTheHighestVersionThatBothKnow() throws IOException {
    TalkingNode first = start(1, new PeerVersions(1, 5));
    List<TalkingNode> all =
        List.of(first, start(2, new PeerVersions(2, 3)), start(3, new PeerVersions(4, 9)));
    all.forEach(node -> node.table.adopt(map(1, 3)));
    Await.until("3 with n2", () -> first.transport.greetings().with(places.get(1).peer()) == 3);
    Await.until("5 with n3", () -> first.transport.greetings().with(places.get(2).peer()) == 5);
  }

  @Test
  void whateverIsNoMessageEndsTheConnection() throws IOException {
    TalkingNode node = start(1);
    node.table.adopt(map(1, 3));
    String hello = "hello 1 " + Maps.CLUSTER + " n2";
    for (List<String> words :
        List.of(
            List.of("hello 2 " + Maps.CLUSTER + " n2"),
            List.of("hello 1 " + Maps.CLUSTER + " n1"), // that is this node
            List.of("state 1 1:1"),
            List.of("hello 1 x"),
            List.of("x".repeat(GossipCodec.MAX_HELLO_BYTES + 1)),
            List.of(hello, hello),
            List.of("seek 2 n2"),
            List.of(hello, "seek 1 n3"),
            List.of(hello, "state"),
            List.of(hello, "state 1 0:1"),
            List.of(hello, "state 1 1:-1"),
            List.of(hello, "state 1 !1"),
            List.of(hello, "state 1 1"),
            List.of(hello, "want"),
            List.of(hello, "versions 2"),
            List.of(hello, "versions 90-91"), // it shares none
            List.of(hello, "map\ntrivet-map 1\nshard 1"))) {
      try (Socket raw = connect(node)) {
        for (String word : words) {
          say(raw, word);
        }
        String answers = new String(raw.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(answers).as(words.toString()).matches("(?s)(.{4}" + WELCOME + ")?");
      }
    }
    assertThat(node.shard(1).epoch()).isZero();
    try (Socket raw = connect(node)) {
      say(raw, hello);
      say(raw, "state 2 1:3");
      assertThat(hear(raw.getInputStream())).isEqualTo(WELCOME);
      assertThat(hear(raw.getInputStream())).isEqualTo("want");
      Await.until("heard", () -> node.sees(1, 3, "n2"));
    }
  }

  private static Socket connect(TalkingNode node) throws IOException {
    Socket socket = new Socket(node.place.peer().host(), node.place.peer().port());
    socket.setSoTimeout(10_000);
    socket.getOutputStream().write("TVNT".getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static void say(Socket socket, String text) throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write(new byte[] {0, 0, (byte) (text.length() >> 8), (byte) text.length()});
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String hear(InputStream in) throws IOException {
    int length = in.readNBytes(4)[3];
    return new String(in.readNBytes(length), StandardCharsets.UTF_8);
  }
}
