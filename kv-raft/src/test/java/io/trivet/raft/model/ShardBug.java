package io.trivet.raft.model;

import static io.trivet.raft.model.Scenario.CANCEL_SPLIT;
import static io.trivet.raft.model.Scenario.SPLIT;

import io.trivet.raft.AckLevel;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.group.Progress;
import io.trivet.raft.group.ResumeRule;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.ShardProgress;
import io.trivet.raft.group.SplitRule.CloneFate;
import java.util.List;

/// Rules with one mistake each, a scenario that exposes it, and the properties that it must
/// violate.
enum ShardBug {
  CHILD_SERVES_ONLY_ONCE_IT_IS_PUBLISHED(
      Scenario.of(3, "ABc", SPLIT),
      List.of(Property.E1),
      new ShardRules() {
        @Override
        boolean servesSlots(GroupConfig config, ShardIntent intent, SlotRange slots) {
          boolean isPending =
              config.shard().range().equals(ShardModel.UPPER) && intent.split() != null;
          return !isPending && super.servesSlots(config, intent, slots);
        }
      }),

  NEW_PRIMARY_TRUSTS_ITS_OLDER_MAP(
      Scenario.of(4, "ABc", "ADc").withFaults(2, ShardStep.MISS_MAP, ShardStep.SUSPECT),
      List.of(Property.E2),
      new ShardRules() {
        @Override
        ShardIntent intent(GroupConfig config, ShardIntent known) {
          long version = Math.max(known.mapVersion(), config.roster().mapVersion());
          return new ShardIntent(version, known.members(), known.range(), null, known.split());
        }
      }),

  PRIMARY_DOES_NOT_WAIT_FOR_RAFT(
      Scenario.of(4, "ABc", "ADc"),
      List.of(Property.E3),
      new ShardRules() {
        @Override
        boolean isStable(int rosterVoters, int voters, int nextVoters) {
          return true;
        }
      }),

  /// A move is cancelled while Raft adds the newcomer's vote.
  MEMBERSHIP_IS_STABLE_DURING_A_CHANGE(
      Scenario.of(4, "ABc", "ADc", "ABc"),
      List.of(Property.E12),
      new ShardRules() {
        @Override
        boolean isStable(int rosterVoters, int voters, int nextVoters) {
          return voters == rosterVoters;
        }
      }),

  /// The copy was dropped and is wanted again, and its node has seen neither yet.
  OBSOLETE_COPY_IS_ADMITTED(
      Scenario.of(3, "ABc", "Abc", "ABc").withFaults(1, ShardStep.LAG),
      List.of(Property.E5, Property.E7),
      new ShardRules() {
        @Override
        boolean mayAdmit(RosterEntry entry, int copyVersion) {
          return true;
        }
      }),

  OBSOLETE_COPY_IS_FORCED(
      Scenario.of(3, "ABc", "Abc", "ABc").withFaults(1, ShardStep.FORCE),
      List.of(Property.E5),
      new ShardRules() {
        @Override
        boolean mayForce(ShardNode node) {
          return isForceable(node);
        }
      }),

  COPY_IS_DROPPED_BEFORE_THE_OTHERS_HAVE_FSYNCED(
      Scenario.of(4, "ABc", "ADc").withWrites(1),
      List.of(Property.E6),
      new ShardRules() {
        @Override
        boolean mayPropose(
            PrimaryTenure tenure,
            Proposal proposal,
            boolean serves,
            long committed,
            Progress progress) {
          Progress written = (member, _) -> progress.heldSequence(member, AckLevel.WRITTEN);
          return super.mayPropose(tenure, proposal, serves, committed, written);
        }
      }),

  /// Every failover removes the healthy standby from the in-sync set for a moment.
  COPY_THAT_IS_NOT_IN_SYNC_IS_RETIRED_AT_ONCE(
      Scenario.of(4, "ABc", "ADc").withFaults(1, ShardStep.SUSPECT),
      List.of(Property.E6),
      new ShardRules() {
        @Override
        RosterStep rosterStep(GroupConfig config, ShardIntent intent, ShardProgress progress) {
          for (RosterEntry entry : config.roster().entries()) {
            if (config.roster().voters().size() > Roster.VOTES
                && !intent.wants(entry.node())
                && !config.inSync().contains(entry.node())) {
              return new RosterStep.Change(new RosterChange.Retire(entry.node()));
            }
          }
          return super.rosterStep(config, intent, progress);
        }
      }),

  COPY_IS_DELETED_WHEN_THE_MAP_DROPS_IT(
      Scenario.of(4, "Abc", "Dbc").withWrites(1),
      List.of(Property.E7),
      new ShardRules() {
        @Override
        boolean mayDeleteCopy(ShardNode node, Roster recorded) {
          return !node.intent.value().copies().contains(node.id);
        }
      }),

  CLONE_IS_DISCARDED_IN_ANY_LATER_EPOCH(
      Scenario.of(3, "ABc", SPLIT),
      List.of(Property.E7, Property.CONVERGENCE),
      new ShardRules() {
        @Override
        CloneFate fate(GroupConfig parent, ShardNode clone) {
          return parent.epoch() > clone.cloneEpoch ? CloneFate.DISCARD : super.fate(parent, clone);
        }
      }),

  /// A promotion in the parent then overtakes the split.
  CHILD_STARTS_FROM_A_PROPOSED_SPLIT(
      Scenario.of(3, "ABc", SPLIT).withFaults(1, ShardStep.DELAY),
      List.of(Property.E8, Property.ONE_OWNER),
      new ShardRules() {
        @Override
        GroupConfig parentConfig(ShardNode parentNode) {
          List<GroupConfig> proposed =
              parentNode.tenure == null ? List.of() : parentNode.tenure.value().proposed();
          return proposed.isEmpty() ? super.parentConfig(parentNode) : proposed.getLast();
        }
      }),

  PARENT_SERVES_THE_RANGE_IN_THE_MAP(
      Scenario.of(3, "ABc", SPLIT),
      List.of(Property.E9, Property.ONE_OWNER),
      new ShardRules() {
        @Override
        boolean servesSlots(GroupConfig config, ShardIntent intent, SlotRange slots) {
          boolean isParent = config.shard().range().contains(ShardModel.LOWER);
          return isParent
              ? intent.range().contains(slots)
              : super.servesSlots(config, intent, slots);
        }
      }),

  CLONE_IS_REPORTED_BEFORE_ITS_FSYNC(
      Scenario.of(3, "ABc", SPLIT).withWrites(1),
      List.of(Property.E10),
      new ShardRules() {
        @Override
        boolean syncsClone() {
          return false;
        }
      }),

  CLONE_FOLLOWS_THE_PARENTS_NEXT_EPOCH(
      Scenario.of(3, "ABc", SPLIT),
      List.of(Property.E10),
      new ShardRules() {
        @Override
        boolean feedsClone(int primaryEpoch, int cloneEpoch) {
          return true;
        }
      }),

  /// Under `write-policy primary` nothing else waits for the standbys.
  SPLIT_IS_PROPOSED_LIKE_A_RELEASE(
      Scenario.of(3, "ABc", SPLIT)
          .withWrites(1)
          .withPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1),
      List.of(Property.E10, Property.NO_LOSS),
      new ShardRules() {
        @Override
        boolean mayPropose(
            PrimaryTenure tenure,
            Proposal proposal,
            boolean serves,
            long committed,
            Progress progress) {
          if (proposal instanceof Proposal.Split split
              && decide(tenure.config(), split) instanceof Outcome.Committed) {
            Proposal release =
                new Proposal.Release(split.expected(), split.proposer(), split.floor());
            return super.mayPropose(tenure, release, serves, committed, progress);
          }
          return super.mayPropose(tenure, proposal, serves, committed, progress);
        }
      }),

  /// The child waits for no lease, and a replaced primary that lags still has one.
  PRIMARY_SPLITS_BEFORE_IT_SERVES(
      Scenario.of(3, "ABc", "aBc", SPLIT).withFaults(2, ShardStep.SUSPECT, ShardStep.LAG),
      List.of(Property.ONE_OWNER),
      new ShardRules() {
        @Override
        boolean mayPropose(
            PrimaryTenure tenure,
            Proposal proposal,
            boolean serves,
            long committed,
            Progress progress) {
          boolean isSplit = proposal instanceof Proposal.Split;
          return super.mayPropose(tenure, proposal, serves || isSplit, committed, progress);
        }
      }),

  PRIMARY_SERVES_AGAIN_WHEN_THE_SPLIT_TIMES_OUT(
      Scenario.of(3, "ABc", SPLIT).withWrites(1).withFaults(1, ShardStep.DELAY),
      List.of(Property.NO_LOSS),
      new ShardRules() {
        @Override
        PrimaryTenure proposing(PrimaryTenure tenure, Proposal proposal) {
          return proposal instanceof Proposal.Split ? tenure : super.proposing(tenure, proposal);
        }
      }),

  MAP_REMOVES_A_CANCELLED_CHILD_AT_ONCE(
      Scenario.of(3, "ABc", SPLIT, CANCEL_SPLIT),
      List.of(Property.CONVERGENCE),
      new ShardRules() {
        @Override
        boolean mayRemoveChild(ShardState parent, int child) {
          return true;
        }
      }),

  VOTE_IS_DELETED_WITH_THE_COPY(
      Scenario.of(4, "ABc", "ADc"),
      List.of(Property.E12),
      new ShardRules() {
        @Override
        boolean mayDeleteVote(ShardNode node, Roster recorded) {
          return super.mayDeleteVote(node, node.view.value().roster());
        }
      }),

  FIRST_COPY_RESUMES_WITHOUT_THE_OTHERS(
      Scenario.of(3, "ABc", "ABC").withWrites(1).withFaults(1, ShardStep.POWER_CUT),
      List.of(Property.E13),
      new ShardRules() {
        @Override
        ResumeRule.Step resumeStep(ShardNode node) {
          ResumeRule.Step step = super.resumeStep(node);
          return step == ResumeRule.Action.REPORT ? ResumeRule.Action.RESUME : step;
        }

        @Override
        Outcome decide(GroupConfig current, Proposal proposal) {
          return proposal instanceof Proposal.Resume resume
              ? super.decide(
                  current,
                  new Proposal.Force(resume.expected(), resume.primary(), LogPosition.START))
              : super.decide(current, proposal);
        }
      });

  final Scenario scenario;
  final List<Property> violated;
  final ShardRules rules;

  ShardBug(Scenario scenario, List<Property> violated, ShardRules rules) {
    this.scenario = scenario;
    this.violated = violated;
    this.rules = rules;
  }
}
