package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.agent.AgentScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which epochs a voter that has just started is shown.
final class VoterWatchTest {
  private static final Member PRIMARY =
      new Member(new NodeId("n1"), new Incarnation(new UUID(1, 1), new UUID(2, 2)));

  private final List<Integer> shown = new ArrayList<>();
  private final Quorum quorum = new Quorum();

  @BeforeEach
  void start() {
    new VoterWatch(quorum, quorum, config -> shown.add(config.epoch())).start();
  }

  @Test
  void failoversOfThePastAreNotShown() {
    quorum.watcher.accept(GroupConfig.NONE);
    assertThat(quorum.later).as("no time runs while it knows nothing").isEmpty();
    quorum.watcher.accept(epoch(1));
    quorum.reads.remove().accept(new Reading.Unconfirmed());
    quorum.runNext();
    quorum.watcher.accept(epoch(2));
    quorum.reads.remove().accept(new Reading.Confirmed(epoch(3)));
    quorum.watcher.accept(epoch(3));
    quorum.watcher.accept(epoch(4));
    quorum.runNext();

    assertThat(shown).containsExactly(3, 4);
  }

  /// As when it hears the leader and cannot ask it.
  @Test
  void withoutAnAnswerItIsShownWhatItKnowsInTheEnd() {
    quorum.watcher.accept(epoch(1));
    quorum.watcher.accept(epoch(2));
    quorum.runNext();
    quorum.reads.remove().accept(new Reading.Unconfirmed());
    quorum.watcher.accept(epoch(3));

    assertThat(shown).containsExactly(2, 3);
    assertThat(quorum.later).isEmpty();
  }

  private static GroupConfig epoch(int epoch) {
    return new GroupConfig(
        new ConfigVersion(epoch, epoch),
        PRIMARY.node(),
        false,
        InSyncSet.of(PRIMARY),
        CommitPolicy.DEFAULT,
        LogPosition.START,
        0);
  }

  /// A quorum that the test speaks for, and the thread on which it does.
  private static final class Quorum implements ConfigQuorum, AgentScheduler {
    final Queue<Consumer<Reading>> reads = new ArrayDeque<>();
    final TreeMap<Long, Runnable> later = new TreeMap<>();
    Consumer<GroupConfig> watcher = _ -> {};

    void runNext() {
      later.pollFirstEntry().getValue().run();
    }

    @Override
    public void read(Consumer<Reading> answered) {
      reads.add(answered);
    }

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      throw new AssertionError("it proposes nothing");
    }

    @Override
    public void watch(Consumer<GroupConfig> watcher) {
      this.watcher = watcher;
    }

    @Override
    public void close() {}

    @Override
    public long nowNs() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void after(long delayNs, Runnable task) {
      later.put(delayNs, task);
    }
  }
}
