package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.agent.SimQuorum;
import io.trivet.raft.agent.SimWorld;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The vote outlives the users of its quorum.
final class SharedQuorumTest {
  /// A method with a default that the view does not pass on would silently answer for the quorum.
  @Test
  void viewPassesOnEveryMethodOfTheQuorum() {
    Class<?> view = SharedQuorum.of(new UnansweredQuorum()).view().getClass();
    assertThat(Stream.of(view.getMethods()).filter(Method::isDefault)).isEmpty();
  }

  @Test
  void closedViewIsShownNothingWhileTheNextOneBeginsWithTheNewest() {
    SimWorld world = new SimWorld(1);
    SimQuorum quorum = new SimQuorum(world, (_, _) -> {});
    quorum.keepPromises(0);
    SharedQuorum shared = SharedQuorum.of(quorum.port(world::after, 0));
    List<Integer> first = new ArrayList<>();
    ConfigQuorum view = shared.view();
    view.watch(config -> first.add(config.epoch()));
    view.close();

    Member self = new Member(new NodeId("n1"), new Incarnation(new UUID(1, 1), new UUID(2, 2)));
    Proposal found = new Proposal.Found(GroupConfig.NONE.at(), self, 1, CommitPolicy.DEFAULT);
    shared.view().propose(found, _ -> {});
    world.runUntil(1_000 * SimWorld.MS, () -> {});
    List<Integer> second = new ArrayList<>();
    shared.view().watch(config -> second.add(config.epoch()));

    assertThat(first).containsExactly(0);
    assertThat(second).containsExactly(1);
  }
}
