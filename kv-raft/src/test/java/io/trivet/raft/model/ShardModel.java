package io.trivet.raft.model;

import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.model.Interner.Ref;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A shard that moves its members, changes its number of copies and splits, as a graph of states.
///
/// [GroupModel] explores every delay between two copies. That is too much for five nodes and a
/// dozen configurations, so here a proposal is committed and seen by all nodes in one step, and
/// each deviation from that is a fault which the [Scenario] must allow. Only faults, writes and
/// changes of the intent are bounded. Epochs and versions are not, so a state from which the intent
/// cannot be reached is a defect of the rules and not an effect of the bounds.
///
/// Raft is a register with a set of voters. A history loses at most one node, so a majority is
/// always available while E3 and E12 hold.
final class ShardModel implements StateSpace<ShardModelState, ShardStep> {
  static final SlotRange WHOLE = new SlotRange(0, 1);
  static final SlotRange LOWER = new SlotRange(0, 0);
  static final SlotRange UPPER = new SlotRange(1, 1);

  /// The value of the frame with which the parent drops the child's slots.
  static final int KEEP_SLOTS = ModelLog.MAX_VALUE;

  final ShardRules rules;
  final Scenario scenario;
  final Interner<GroupConfig> configs = new Interner<>();
  final Interner<PrimaryTenure> tenures = new Interner<>();
  final Interner<ShardIntent> intents = new Interner<>();
  final Interner<Roster> rosters = new Interner<>();

  private final ShardProperties properties;
  private final QuorumSteps quorum;
  private final ReplicationSteps replication;
  private final PromotionSteps promotion;
  private final SplitSteps split;
  private final RosterSteps roster;
  private final MapSteps map;
  private final FaultSteps faults;

  ShardModel(ShardRules rules, Scenario scenario, Set<Property> checked) {
    this.rules = rules;
    this.scenario = scenario;
    this.properties = new ShardProperties(rules, scenario, checked);
    this.quorum = new QuorumSteps(this);
    this.replication = new ReplicationSteps(this, quorum);
    this.promotion = new PromotionSteps(this, quorum);
    this.split = new SplitSteps(this, quorum);
    this.roster = new RosterSteps(this, quorum, split);
    this.map = new MapSteps(this);
    this.faults = new FaultSteps(this, quorum);
  }

  /// The first copy is primary of epoch 1, the others follow it, and nothing is written.
  @Override
  public ShardModelState initial() {
    List<ShardMember> members = Members.parse(scenario.members());
    Roster founders = Roster.founding(members, 1);
    Ref<ShardIntent> intent = intents.of(new ShardIntent(1, members, WHOLE, null, null));
    ShardGroup parent = emptyGroup(intent);
    List<Member> copies = new ArrayList<>();
    for (ShardMember member : members) {
      if (member.hasCopy()) {
        ShardNode node = parent.node(member.node());
        node.createCopy(0, 0);
        node.session = copies.isEmpty() ? 0 : 1;
        copies.add(node.member);
      }
    }
    ShardNode primary = parent.node(copies.getFirst().node());
    InSyncSet inSync = new InSyncSet(copies);
    GroupConfig first =
        new GroupConfig(
                new ConfigVersion(1, 1),
                primary.id,
                false,
                inSync,
                scenario.policy(),
                LogPosition.START,
                0)
            .withPeerVersion(PeerVersions.WITH_ROSTER)
            .withShard(ShardState.of(founders, WHOLE));
    parent.history = List.of(configs.of(first));
    parent.hasSoleCopy = scenario.keepsSoleCopy();
    for (ShardNode node : parent.nodes) {
      node.view = parent.history.getFirst();
      node.fence = node.fence.observing(first);
    }
    primary.tenure = tenures.of(PrimaryTenure.begin(first, true, 0));
    ShardGroup[] groups =
        scenario.changes().contains(Scenario.SPLIT)
            ? new ShardGroup[] {parent, emptyGroup(intent)}
            : new ShardGroup[] {parent};
    ShardModelState state = new ShardModelState(groups, intent, rosters.of(founders));
    state.voters = state.rosterVoters();
    state.nextVoters = state.voters;
    settle(state);
    return state;
  }

  private ShardGroup emptyGroup(Ref<ShardIntent> intent) {
    Ref<GroupConfig> none = configs.of(GroupConfig.NONE);
    ShardNode[] nodes = new ShardNode[scenario.nodes()];
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] = new ShardNode(i, none, intent);
    }
    return new ShardGroup(nodes, List.of(none));
  }

  @Override
  public void forEachNext(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    if (ShardProperties.isLivelocked(state)) {
      return;
    }
    Sink<ShardModelState, ShardStep> settled =
        (next, step, actor) -> {
          settle(next);
          out.add(next, step, actor);
        };
    for (int group = 0; group < state.groups.length; group++) {
      for (int index = 0; index < scenario.nodes(); index++) {
        Actor actor = new Actor(group, index);
        if (!state.node(actor).isDown) {
          quorum.learn(state, actor, settled);
          replication.next(state, actor, settled);
          promotion.next(state, actor, settled);
          if (group == ShardModelState.PARENT) {
            roster.next(state, actor, settled);
          } else {
            split.next(state, actor, settled);
          }
        }
      }
      quorum.commitDelayed(state, group, settled);
    }
    roster.reconcileRaft(state, settled);
    map.next(state, settled);
    faults.next(state, settled);
  }

  /// Takes the steps whose delay shows nothing that a lagging node would not show.
  private void settle(ShardModelState state) {
    for (int group = 0; group < state.groups.length; group++) {
      RosterSteps.startMembers(state.groups[group], group == ShardModelState.PARENT);
      ReplicationSteps.acknowledge(state.groups[group]);
      QuorumSteps.pruneHistory(state.groups[group]);
    }
  }

  /// Whether the scenario leaves room for a fault of this kind.
  boolean mayFail(ShardModelState state, ShardStep fault) {
    return state.faults < scenario.faults() && scenario.allowed().contains(fault);
  }

  @Override
  public long fingerprint(ShardModelState state) {
    return state.fingerprint();
  }

  @Override
  public @Nullable String brokenIn(ShardModelState state) {
    return properties.brokenIn(state);
  }

  @Override
  public List<Goal<ShardModelState, ShardStep>> goals() {
    return properties.goals();
  }

  @Override
  public String describe(ShardModelState reached, ShardStep step, int actor) {
    return Actor.name(actor) + " " + step + "  " + reached;
  }
}
