package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.ShardMember;
import io.trivet.raft.SlotRange;
import io.trivet.server.replication.Transfers;
import io.trivet.server.view.GroupFacts;
import io.trivet.storage.image.PinnedImage;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The data path follows the committed roster while a fourth copy is moved in (I36, I37).
@ExtendWith(SimSeeds.class)
final class FourthCopyTest {
  @Tag("simulations")
  @Test
  void retiredCopyIsReleasedAtOnceAndOnlyItsSuccessorIsAdmitted() {
    SimScene.play(
        FourthCopyTest.class,
        4,
        scene -> {
          SimCopy moved = scene.standbys().getLast();
          beginWithout(scene, moved);
          scene.group.transferImages(500);
          scene.group.machines.start(moved.machine);
          scene.simulation.pass(700 * MS);
          assertThat(fed(scene)).as("before it is enlisted").doesNotContain(moved.id);

          retireDuringItsTransfer(scene, moved);
          enlistAgain(scene, moved);
        });
  }

  /// Only an in-sync copy throttles the primary, so under load it would never catch up outside.
  @Tag("controls")
  @Test
  void newCopyWithABacklogIsAdmittedOnlyWhenItStopsGaining() {
    SimScene.play(
        FourthCopyTest.class,
        4,
        SimulatedGroup::enlargeLogs,
        scene -> {
          SimCopy moved = scene.standbys().getLast();
          SimServer primary = scene.primary();
          beginWithout(scene, moved);
          commit(scene, new RosterChange.Enlist(member(moved)));
          moved.copyVersion = scene.config().roster().find(moved.id).copyVersion();
          scene.group.machines.replace(moved);
          scene.awaitAllInSync();
          moved.appliesFromNs = scene.group.world.nowNs() + 7_000 * MS;
          scene.simulation.pass(200 * MS); // a step that was due already
          for (int i = 0; i < 20; i++) {
            primary.laterOnLoop(0, () -> primary.keyspace().appendAsRead("x".repeat(4_000)));
          }
          scene.simulation.pass(100 * MS);
          moved.machine.pause(1_200 * MS);

          scene.simulation.pass(3_000 * MS);
          assertThat(scene.config().inSync().contains(moved.id)).isFalse();

          scene.awaitAllInSync();
          assertThat(scene.group.world.nowNs()).isLessThan(moved.appliesFromNs);
        });
  }

  private static void beginWithout(SimScene scene, SimCopy moved) {
    scene.leaveBehind(List.of(moved));
    List<ShardMember> others =
        scene.group.copies().stream()
            .filter(copy -> !copy.equals(moved))
            .map(FourthCopyTest::member)
            .toList();
    commit(scene, new RosterChange.Initial(others, new SlotRange(0, 16_383)));
  }

  private static void retireDuringItsTransfer(SimScene scene, SimCopy moved) {
    commit(scene, new RosterChange.Enlist(member(moved)));
    List<PinnedImage> images = scene.primary().copy().images.open;
    scene.await("an image", () -> !images.isEmpty());
    assertThat(ResyncRule.isRepair(scene.config(), moved.id)).isFalse();

    commit(scene, new RosterChange.Retire(moved.id));
    scene.simulation.pass(400 * MS);

    assertThat(images).isEmpty();
    assertThat(fed(scene)).hasSize(2).doesNotContain(moved.id);
  }

  /// Its data of the first enlistment catches up, but its node is about to delete that.
  private static void enlistAgain(SimScene scene, SimCopy moved) {
    scene.group.transferImages(Transfers.UNLIMITED);
    commit(scene, new RosterChange.Enlist(member(moved)));
    long end = scene.primary().storage().log().appendedSequence();
    scene.await("the old copy", () -> moved.server() != null && moved.server().shows() > end);
    scene.simulation.pass(700 * MS);
    assertThat(scene.config().inSync().contains(moved.id)).isFalse();

    moved.copyVersion = scene.config().roster().find(moved.id).copyVersion();
    scene.group.machines.replace(moved);

    scene.awaitAllInSync();
  }

  private static List<NodeId> fed(SimScene scene) {
    return scene.primary().access().facts().standbys().stream()
        .map(GroupFacts.Standby::id)
        .toList();
  }

  private static ShardMember member(SimCopy copy) {
    return new ShardMember(copy.id, copy.group.specOf(copy).self().peer(), true);
  }

  /// Proposes in the primary's name until the roster has changed.
  private static void commit(SimScene scene, RosterChange change) {
    SimServer primary = scene.primary();
    ConfigQuorum quorum = scene.group.quorum.port(primary::later, primary.copy().index);
    Roster before = scene.config().roster();
    scene.await(
        change.toString(),
        () -> {
          GroupConfig now = scene.config();
          boolean isCommitted = !Objects.equals(now.roster(), before);
          if (!isCommitted) {
            NodeId proposer = primary.copy().id;
            quorum.propose(
                new Proposal.ChangeRoster(now.at(), proposer, 0, change, now.floor()), _ -> {});
          }
          return isCommitted;
        });
  }
}
