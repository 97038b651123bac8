package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.server.cluster.host.MemberRunner;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.OpenClone;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.view.GroupAccess;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member as the real host runs it in a simulation: a vote that outlives its data, and either the
/// machine's [SimCopy] of the shard or a voter's view.
final class SimMember implements MemberRunner.RunningMember, CloneSource {
  private final SimNode node;
  private final SimulatedGroup group;
  private final SimCopy copy;
  private final SharedQuorum vote;
  private MemberSpec spec;
  private @Nullable ConfigQuorum lent;
  private @Nullable GroupView voter;
  private boolean isStopping;

  SimMember(SimNode node, MemberSpec spec) {
    this.node = node;
    this.spec = spec;
    this.group = node.cluster.groups.get(spec.shard() - 1);
    this.copy = group.copyOn(node.machine);
    this.vote = SharedQuorum.of(node.cluster.votes.get(spec.shard() - 1).port(node.run));
  }

  void start(Consumer<ConfigQuorum> voting) {
    voting.accept(vote.view());
    open();
  }

  private void open() {
    if (spec.hasCopy()) {
      node.opens();
      copy.host(this);
      node.run.later(0, () -> group.machines.start(node.machine));
      return;
    }
    GroupView view =
        new GroupView(
            settings(),
            new SimNode.Nobody(),
            FailoverCall.plain(List.of()),
            _ -> {},
            node.machine,
            Thread::new);
    quorum().watch(view::observed);
    voter = view;
  }

  MemberSpec spec() {
    return spec;
  }

  /// Whether its data is open, or is to be.
  boolean hasCopy() {
    return spec.hasCopy() || copy.isRunning();
  }

  GroupSettings settings() {
    return group.settings(spec.self(), spec.members(), spec.bootstrap(), spec.copyVersion());
  }

  /// The quorum for the next run of its data; the previous run's is closed.
  ConfigQuorum quorum() {
    if (lent != null) {
      lent.close();
    }
    lent = vote.view();
    return lent;
  }

  /// Null unless its data is open.
  @Nullable SimServer server() {
    return copy.server();
  }

  @Override
  public void update(MemberSpec next) {
    spec = next;
    if (voter != null) {
      voter.moved(next.members());
    } else if (copy.server() != null) {
      copy.server().follow(next);
    }
  }

  @Override
  public void reopen(MemberSpec next, Runnable done) {
    close(() -> {
      if (!isStopping) {
        spec = next;
        open();
      }
      done.run();
    });
  }

  @Override
  public void stop(Runnable done) {
    isStopping = true;
    node.cluster.votes.get(spec.shard() - 1).stops(node.machine);
    close(() -> {
      node.members.remove(spec.shard());
      done.run();
    });
  }

  private void close(Runnable then) {
    voter = null;
    copy.host(null);
    copy.shutDown(() -> {});
    whenClosed(then);
  }

  private void whenClosed(Runnable then) {
    node.run.later(MS, copy.isRunning() ? () -> whenClosed(then) : then);
  }

  @Override
  public @Nullable GroupAccess group() {
    SimServer server = copy.server();
    return server == null ? voter : server.access();
  }

  @Override
  public @Nullable RosterStatus rosterStatus() {
    SimServer server = copy.server();
    return server == null ? null : server.rosterStatus();
  }

  @Override
  public @Nullable SplitCopy splitCopy() {
    SimServer server = copy.server();
    return server == null ? null : server.splitCopy();
  }

  @Override
  public int shard() {
    return spec.shard();
  }

  @Override
  public OpenClone begin(int child, int epoch) throws IOException {
    SimServer server = copy.server();
    if (server == null) {
      throw new IOException("the copy has closed");
    }
    return node.part().directories.beginClone(child, server, node.run, epoch);
  }
}
