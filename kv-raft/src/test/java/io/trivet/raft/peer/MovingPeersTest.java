package io.trivet.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.GuardedPeer.Disk;
import io.trivet.raft.peer.KnownPeers.Stage;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Nodes that are added, removed and moved (ADR 0061). Each address is a port of the loopback
/// interface.
@Timeout(60)
final class MovingPeersTest {
  private static final String PASSWORD = "sesame";

  private final List<NodeAddress> addresses = new ArrayList<>();
  private final Map<NodeId, NodeAddress> first = new HashMap<>();
  private final List<Started> running = new ArrayList<>();

  /// One start of a node, with its own view of the map.
  private final class Started {
    final Map<NodeId, NodeAddress> map = new ConcurrentHashMap<>(first);
    final AtomicLong mapVersion = new AtomicLong(1);
    final AtomicInteger removals = new AtomicInteger();
    final GuardedPeer peer;

    Started(String id, int at, Disk disk, Integer... seeds) throws IOException {
      NodeAddress bound = addresses.get(at);
      Discovery discovery =
          new Discovery(
              () -> map,
              mapVersion::get,
              List.of(bound),
              0,
              bound,
              () -> Stream.of(seeds).map(addresses::get).toList(),
              removals::incrementAndGet);
      peer = new GuardedPeer("c0ffee", id, map, bound, PASSWORD, disk, Stage.UPGRADED, discovery);
      running.add(this);
    }

    String ask(String id) throws Exception {
      return peer.ask(id);
    }

    /// The number of the address at which it has a node.
    int finds(String id) {
      return addresses.indexOf(peer.guard.locations().of(new NodeId(id)));
    }

    /// Takes a newer map, in which a node is at that address, or absent for -1.
    void follow(String id, int at) {
      map.compute(new NodeId(id), (_, _) -> at < 0 ? null : addresses.get(at));
      mapVersion.incrementAndGet();
      peer.guard.followMembers();
    }

    Disk stop() {
      running.remove(this);
      peer.close();
      return peer.disk;
    }
  }

  private Started n1;
  private Started n2;

  /// Node nK is added at address K; n1 and n2 have met.
  @BeforeEach
  void meet() throws Exception {
    for (int i = 0; i < 8; i++) {
      addresses.add(new NodeAddress("127.0.0.1", FreePort.any()));
    }
    for (int i = 1; i <= 3; i++) {
      first.put(new NodeId("n" + i), addresses.get(i));
    }
    n1 = new Started("n1", 1, new Disk());
    n2 = new Started("n2", 2, new Disk());
    assertThat(n1.ask("n2")).isEqualTo("n2");
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running).forEach(Started::stop);
  }

  @Test
  void aNodeThatComesBackElsewhereIsFoundThereAlsoAfterARestart() throws Exception {
    n2 = new Started("n2", 5, n2.stop());
    assertThat(List.of(n2.ask("n1"), n1.ask("n2"), n2.ask("n2"))).containsExactly("n1", "n2", "n2");
    assertThat(List.of(n1.finds("n2"), n2.finds("n2"))).containsExactly(5, 5);

    n1 = new Started("n1", 1, n1.stop());
    assertThat(n1.ask("n2")).isEqualTo("n2");

    n2 = new Started("n2", 2, n2.stop());
    assertThat(List.of(n2.ask("n1"), n1.ask("n2"))).containsExactly("n1", "n2");
    assertThat(List.of(n1.finds("n2"), n2.finds("n2"))).containsExactly(2, 2);
  }

  @Test
  void aCopyThatHasMetTheRunningNodeNeverTakesItsPlace() throws Exception {
    Disk disk = n2.stop();
    n2 = new Started("n2", 2, disk);
    Started copy = new Started("n2", 5, disk.copy());
    assertThat(copy.ask("n1")).isEqualTo("duplicate");

    n2.stop();
    assertThat(copy.ask("n1")).isEqualTo("unreachable");
    assertThat(new Started("n2", 5, copy.stop()).ask("n1")).isEqualTo("unreachable");
    assertThat(new Started("n2", 2, disk).ask("n1")).isEqualTo("n1");
    assertThat(n1.finds("n2")).isEqualTo(2);
  }

  @Test
  void aCopiedDirectoryCannotMoveTheNodeWhileTheOriginalIsDown() throws Exception {
    Disk disk = n2.stop();
    Started copy = new Started("n2", 5, disk.copyOfFiles());

    assertThat(copy.ask("n1")).isEqualTo("unreachable");
    assertThat(new Started("n2", 5, copy.stop()).ask("n1")).isEqualTo("unreachable");
    assertThat(new Started("n2", 2, disk).ask("n1")).isEqualTo("n1");
    assertThat(n1.finds("n2")).isEqualTo(2);
  }

  @Test
  void aCopiedDirectoryMovesTheNodeOnceAnOperatorHasDeletedItsMark() throws Exception {
    Disk refused = new Started("n2", 5, n2.stop().copyOfFiles()).stop();
    refused.origin = null;

    assertThat(new Started("n2", 5, refused).ask("n1")).isEqualTo("n1");
    assertThat(n1.finds("n2")).isEqualTo(5);
  }

  @Test
  void aCopiedDirectoryThatHasServedAtTheNodesAddressCanMoveLater() throws Exception {
    n2 = new Started("n2", 2, n2.stop().copyOfFiles());
    assertThat(List.of(n2.ask("n1"), n1.ask("n2"))).containsExactly("n1", "n2");

    assertThat(new Started("n2", 5, n2.stop()).ask("n1")).isEqualTo("n1");
  }

  @Test
  void aRestoredNodeHasThePasswordButCannotMove() throws Exception {
    n2.stop();
    Started restored = new Started("n2", 5, new Disk());
    Started n3 = new Started("n3", 3, new Disk());

    assertThat(List.of(restored.ask("n1"), restored.ask("n3"))).containsOnly("unreachable");
    assertThat(List.of(n1.finds("n2"), n3.finds("n2"))).containsOnly(2);
  }

  @Test
  void aNodeThatMovedWinsOverItsFormerDirectory() throws Exception {
    Disk disk = n2.stop();
    Disk former = disk.copy();
    assertThat(new Started("n2", 5, disk).ask("n1")).isEqualTo("n1");

    assertThat(new Started("n2", 2, former).ask("n1")).isEqualTo("duplicate");
    assertThat(n1.finds("n2")).isEqualTo(5);
  }

  @Test
  void aNodeWhoseHeartbeatsArriveIsNotReplacedByOneThatCanBeReached() throws Exception {
    PeerPulse pulse = new PeerPulse();
    n1.peer.guard.locations().watch(pulse);
    pulse.set(addresses.get(2), PeerPulse.State.BEATS);
    Started other = new Started("n2", 5, n2.stop());
    assertThat(other.ask("n1")).isEqualTo("unreachable");

    pulse.set(addresses.get(2), PeerPulse.State.GONE);
    assertThat(other.ask("n1")).isEqualTo("n1");
  }

  @Test
  void theConnectionsOfAFormerProcessEndWhenAnotherIsAccepted() throws Exception {
    n2 = new Started("n2", 2, n2.stop());
    Channel former = n2.peer.link("n1", new CompletableFuture<>()).connect().get();
    n2.peer.stopListening();

    assertThat(new Started("n2", 5, n2.peer.disk.copy()).ask("n1")).isEqualTo("n1");
    assertThat(former.closeFuture().await(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anAddedNodeIsAcceptedOnceTheMapHasIt() throws Exception {
    Started n4 = new Started("n4", 4, new Disk());
    n4.follow("n4", 4);
    assertThat(n4.ask("n1")).isEqualTo("not_a_member");

    n1.follow("n4", 4);
    assertThat(List.of(n4.ask("n1"), n1.ask("n4"))).containsExactly("n1", "n4");
    assertThat(n4.removals).hasValue(0);
  }

  @Test
  void aRemovedNodeIsCutOffAndToldSoEvenAfterThePasswordHasChanged() throws Exception {
    Channel open = n2.peer.link("n1", new CompletableFuture<>()).connect().get();
    n1.follow("n2", -1);
    n1.peer.secrets = GuardedPeer.secrets("rotated");

    assertThat(open.closeFuture().await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(List.of(n2.ask("n1"), n2.ask("n1"))).containsOnly("removed");
    assertThat(n2.removals).hasValue(1);

    n1 = new Started("n1", 1, n1.stop());
    n1.follow("n2", 6);
    assertThat(n2.ask("n1")).as("its name belongs to a new node").isEqualTo("removed");
  }

  @Test
  void aNodeThatCannotProveItselfRemovesNobody() throws Exception {
    n1.stop();
    Started empty = new Started("n1", 1, new Disk());
    empty.follow("n2", -1);

    assertThat(n2.ask("n1")).isEqualTo("changed_key");
    assertThat(n2.removals).hasValue(0);
  }

  @Test
  void aSeedTellsANodeWithoutAMapWhereTheMovedNodesAre() throws Exception {
    assertThat(new Started("n2", 5, n2.stop()).ask("n1")).isEqualTo("n1");

    try (Socket socket = new Socket("127.0.0.1", addresses.get(1).port())) {
      SeedHandshake handshake =
          SeedHandshake.run(socket, GuardedPeer.secrets(PASSWORD), new SecureRandom());
      assertThat(AddressBook.ask(socket, handshake))
          .isEqualTo(Map.of(new NodeId("n2"), addresses.get(5)));
    }
  }

  /// Each keeps dialing the others, as the gossip does. It takes a few rounds of a second.
  @Test
  @Tag("servers")
  void nodesThatAllMoveAtOnceFindEachOtherThroughOneSeed() throws Exception {
    Started n3 = new Started("n3", 3, new Disk());
    assertThat(List.of(n3.ask("n1"), n3.ask("n2"))).containsExactly("n1", "n2");
    List<Disk> disks = List.of(n1.stop(), n2.stop(), n3.stop());
    List<PeerLink> links = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Started moved = new Started("n" + (i + 1), 5 + i, disks.get(i), 5);
      for (String other : List.of("n1", "n2", "n3")) {
        links.add(moved.peer.link(other, new CompletableFuture<>()));
      }
    }

    while (links.stream().anyMatch(link -> link.channel() == null)) {
      links.forEach(PeerLink::connect);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      assertThat(Thread.interrupted()).as("timed out").isFalse();
    }
    for (Started each : running) {
      assertThat(Stream.of("n1", "n2", "n3").map(each::finds)).containsExactly(5, 6, 7);
    }
  }
}
