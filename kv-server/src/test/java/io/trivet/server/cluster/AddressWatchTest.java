package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// Nodes whose clients reach them elsewhere than the map says.
final class AddressWatchTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final NodeAddress FIRST = new NodeAddress("127.0.0.1", 7000);
  private static final NodeAddress SECOND = new NodeAddress("127.0.0.1", 7100);
  private static final NodeAddress NEW = new NodeAddress("10.0.0.9", 6379);

  private final ClusterTable table = new ClusterTable(N1, new SettableClock(1_000));
  private final Keeper keeper = new Keeper();
  private NodeAddress own = FIRST;
  private final AddressWatch watch = new AddressWatch(table, _ -> own, () -> keeper);

  AddressWatchTest() {
    table.adopt(Maps.of(3, 3));
  }

  /// Decides as the map's quorum does, at once or when it is told to.
  private final class Keeper implements MapQuorum {
    private final List<Runnable> open = new ArrayList<>();
    private final List<MapOutcome> outcomes = new ArrayList<>();
    private boolean isSlow;
    private @Nullable ClusterMap behind;

    @Override
    public void propose(ClusterMap next, Consumer<MapOutcome> decided) {
      open.add(() -> {
        String refusal = MapMachine.refusal(behind == null ? table.facts().map() : behind, next);
        if (refusal == null) {
          table.adopt(next);
        }
        outcomes.add(
            refusal == null ? new MapOutcome.Committed(next) : new MapOutcome.Refused(refusal));
        decided.accept(outcomes.getLast());
      });
      if (!isSlow) {
        decide();
      }
    }

    void decide() {
      List.copyOf(open).forEach(Runnable::run);
      open.clear();
    }

    @Override
    public void catchUp(ClusterMap known) {
      if (known.equals(table.facts().map())) {
        behind = null;
      }
    }

    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public @Nullable List<NodeId> actualKeepers() {
      return null;
    }

    @Override
    public boolean isMember() {
      return true;
    }

    @Override
    public void watch(Consumer<ClusterMap> watcher) {}

    @Override
    public void close() {}
  }

  private MapNode node(NodeId id) {
    return Objects.requireNonNull(Objects.requireNonNull(table.facts().map()).node(id));
  }

  @Test
  void keepersThatAreBehindThisNodeCatchUp() {
    ClusterMap first = Objects.requireNonNull(table.facts().map());
    watch.heard(N1, NEW);
    keeper.behind = first;
    watch.heard(N1, FIRST);
    assertThat(node(N1).client()).isEqualTo(NEW);
    watch.heard(N1, FIRST);
    assertThat(node(N1).client()).isEqualTo(FIRST);
  }

  @Test
  void nodeSaysWhereItIsUntilTheMapDoes() {
    assertThat(watch.moved()).isNull();
    own = NEW;
    assertThat(watch.moved()).isEqualTo(NEW);
    watch.heard(N1, watch.moved());
    assertThat(node(N1).client()).isEqualTo(NEW);
    assertThat(watch.moved()).isNull();
    assertThat(table.facts().shards().getFirst().address()).isEqualTo(NEW.above(1));
  }

  /// The map may have it elsewhere, since another node took its address.
  @Test
  void nodeThatNamesNoHostIsWhereOtherNodesReachIt() {
    AddressWatch unnamed =
        new AddressWatch(table, peer -> new NodeAddress(peer.host(), FIRST.port()), () -> keeper);
    watch.heard(N1, NEW);
    assertThat(unnamed.moved()).isEqualTo(FIRST);
  }

  @Test
  void twoNodesChangePlaces() {
    watch.heard(N2, null);
    watch.heard(N1, SECOND);
    assertThat(node(N1).client()).isEqualTo(FIRST);
    watch.heard(N2, FIRST);
    assertThat(node(N1).client()).isEqualTo(SECOND);
    assertThat(node(N2).client()).isEqualTo(FIRST);
  }

  @Test
  void aNodeHasTheAddressOfOneThatIsSilent() {
    watch.heard(N2, null);
    watch.lost(N2);
    watch.heard(N1, SECOND);
    assertThat(node(N1).client()).isEqualTo(SECOND);
    watch.heard(N3, FIRST); // where the silent one was put
    assertThat(node(N3).client()).isEqualTo(FIRST);
    assertThat(node(N1).client()).isEqualTo(SECOND);
    watch.heard(N2, NEW);
    assertThat(node(N2).client()).isEqualTo(NEW);
    assertThat(keeper.outcomes).hasSize(3).hasOnlyElementsOfType(MapOutcome.Committed.class);
  }

  @Test
  void anAddressThatTwoNodesSayHoldsUpNoOther() {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(AddressWatch.class);
    log.start();
    logger.addAppender(log);
    try {
      for (int i = 0; i < 2; i++) {
        watch.heard(N1, null);
        watch.heard(N2, FIRST);
        watch.heard(N3, NEW);
      }
    } finally {
      logger.detachAppender(log);
    }
    assertThat(node(N1).client()).isEqualTo(FIRST);
    assertThat(node(N2).client()).isEqualTo(SECOND);
    assertThat(node(N3).client()).isEqualTo(NEW);
    assertThat(keeper.outcomes).hasSize(1);
    assertThat(log.list)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.getLevel()).isEqualTo(Level.WARN);
          assertThat(event.getFormattedMessage()).endsWith("address=127.0.0.1:7000");
        });
  }

  @Test
  void nothingIsProposedTwiceOrForANodeThatIsGone() {
    keeper.isSlow = true;
    watch.heard(N2, NEW);
    watch.heard(N2, NEW);
    assertThat(keeper.open).hasSize(1);
    keeper.decide();
    watch.heard(N2, NEW); // it has not heard of the map yet
    assertThat(keeper.open).isEmpty();
    watch.lost(N2);
    watch.heard(N1, SECOND);
    keeper.decide();
    assertThat(node(N2).client()).isEqualTo(NEW);
    assertThat(node(N1).client()).isEqualTo(SECOND);
  }
}
