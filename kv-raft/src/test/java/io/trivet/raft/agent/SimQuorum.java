package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.group.GroupConfigMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A quorum as bad as its contract allows: proposals that are committed late, that arrive twice, or
/// whose outcome nobody learns; views that lag; reads that take their time; outages. With a
/// [SimMembership] it answers only its members, and only while they have a majority.
public final class SimQuorum {
  private static final long TIMEOUT_NS = 400 * MS;

  private final SimWorld world;
  private final BiConsumer<Integer, Proposal> sent;
  private final List<GroupConfig> history = new ArrayList<>(List.of(GroupConfig.NONE));
  private final Map<Integer, Long> cutUntilNs = new HashMap<>();
  private BiConsumer<GroupConfig, GroupConfig> committed = (before, after) -> {};
  private @Nullable SimMembership membership;
  private long syncNs;
  private boolean isReliable;
  private boolean hasSlowReads = true;
  private boolean isUpgraded;

  /// A process whose tasks run after a true delay, unless it dies before.
  @FunctionalInterface
  public interface Later {
    void later(long delayNs, Runnable task);
  }

  /// @param sent told of each proposal that leaves a node
  public SimQuorum(SimWorld world, BiConsumer<Integer, Proposal> sent) {
    this.world = world;
    this.sent = sent;
  }

  /// All members know the newest peer version from now on, so that the lease can change.
  public SimQuorum upgraded() {
    isUpgraded = true;
    return this;
  }

  public GroupConfig newest() {
    return history.getLast();
  }

  /// Raft's membership decides from now on who is answered.
  ///
  /// @param told of each change, with the configuration before it, at the moment of its commit
  void runOn(SimMembership raft, BiConsumer<GroupConfig, GroupConfig> told) {
    membership = raft;
    committed = told;
  }

  /// A committed configuration that is up to so many versions old.
  GroupConfig stale(int versions) {
    return history.get(Math.max(0, history.size() - 1 - world.random.nextInt(versions + 1)));
  }

  /// Nothing of that node's comes through for so long.
  public void cut(int node, long durationNs) {
    cutUntilNs.merge(node, world.nowNs() + durationNs, Math::max);
  }

  public void heal() {
    cutUntilNs.clear();
  }

  /// Nothing is lost from now on, and nothing late; but a decision takes the syncs of a majority.
  ///
  /// @param decisionSyncNs what one sync takes
  public void keepPromises(long decisionSyncNs) {
    isReliable = true;
    syncNs = decisionSyncNs;
  }

  /// Reads take their usual time from now on. Else one in fifty is slow, also after
  /// [#keepPromises], and two of those in a row can let a lease lapse.
  public void endSlowReads() {
    hasSlowReads = false;
  }

  private boolean fails(int percent) {
    return !isReliable && world.chance(percent);
  }

  /// The part of a process that starts now.
  public ConfigQuorum port(Later process, int node) {
    return new Port(process, node);
  }

  /// Whether the network has cut the node off.
  boolean isPartitioned(int node) {
    return world.nowNs() < cutUntilNs.getOrDefault(node, 0L);
  }

  private boolean isCut(int node) {
    return isPartitioned(node) || (membership != null && !membership.answers(node));
  }

  /// An entry that finds no majority waits in the leader's log.
  private void decide(Proposal proposal, Consumer<Outcome> decided) {
    if (membership != null && !membership.hasMajority()) {
      world.after(TIMEOUT_NS, () -> decide(proposal, outcome -> {}));
      decided.accept(new Outcome.Unknown());
      return;
    }
    GroupConfig before = newest();
    Outcome outcome = GroupConfigMachine.apply(before, proposal);
    if (outcome instanceof Outcome.Committed(GroupConfig next)) {
      history.add(next);
      committed.accept(before, next);
    }
    decided.accept(outcome);
  }

  /// What one process has of the quorum.
  private final class Port implements ConfigQuorum {
    private final Later process;
    private final int node;
    private final List<Consumer<GroupConfig>> watchers = new ArrayList<>();
    private int shown;

    private Port(Later process, int node) {
      this.process = process;
      this.node = node;
      this.shown = world.random.nextInt(history.size());
    }

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      sent.accept(node, proposal);
      boolean isLost = isCut(node) || fails(12);
      if (!isLost) {
        long delayNs = 2 * syncNs + world.delayNs(4 * MS, 60 * MS);
        world.after(delayNs, () -> decide(proposal, outcome -> answer(outcome, decided)));
        if (fails(10)) {
          world.after(world.between(MS, 3000 * MS), () -> decide(proposal, outcome -> {}));
        }
        return;
      }
      if (world.chance(60)) {
        world.after(world.between(MS, 3000 * MS), () -> decide(proposal, outcome -> {}));
      }
      process.later(TIMEOUT_NS, () -> decided.accept(new Outcome.Unknown()));
    }

    private void answer(Outcome outcome, Consumer<Outcome> decided) {
      int index = history.size() - 1;
      if (fails(5)) {
        process.later(TIMEOUT_NS, () -> decided.accept(new Outcome.Unknown()));
        return;
      }
      process.later(
          world.delayNs(2 * MS, 40 * MS),
          () -> {
            showUpTo(index);
            decided.accept(outcome);
          });
    }

    @Override
    public void watch(Consumer<GroupConfig> watcher) {
      watchers.add(watcher);
      watcher.accept(history.get(shown));
      poll();
    }

    /// Looks what is new, and shows it at once or much later.
    private void poll() {
      process.later(
          10 * MS,
          () -> {
            int last = history.size() - 1;
            int next = fails(5) ? Math.max(shown, last - 1) : last;
            long lagNs = fails(10) ? world.between(MS, 900 * MS) : 0;
            process.later(
                lagNs,
                () -> {
                  if (!isCut(node)) {
                    showUpTo(next);
                  }
                  poll();
                });
          });
    }

    private void showUpTo(int index) {
      while (shown < index) {
        GroupConfig next = history.get(++shown);
        watchers.forEach(watcher -> watcher.accept(next));
      }
    }

    @Override
    public void read(Consumer<Reading> answered) {
      if (isCut(node) || fails(2)) {
        process.later(TIMEOUT_NS, () -> answered.accept(new Reading.Unconfirmed()));
        return;
      }
      world.after(
          world.delayNs(2 * MS, 30 * MS),
          () -> {
            GroupConfig found = newest();
            process.later(
                world.delayNs(30 * MS, (hasSlowReads ? 300 : 30) * MS),
                () -> answered.accept(new Reading.Confirmed(found)));
          });
    }

    @Override
    public int sharedPeerVersion(int agreed) {
      return isCut(node) || !isUpgraded ? agreed : PeerVersions.KNOWN.newest();
    }

    @Override
    public RaftMembership membership() {
      return membership == null || isCut(node) ? RaftMembership.UNKNOWN : membership.report();
    }

    @Override
    public void close() {}
  }
}
