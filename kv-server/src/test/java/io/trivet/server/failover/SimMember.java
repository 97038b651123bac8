package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.server.cluster.host.MemberRunner;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.OpenClone;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.MemberRun;
import io.trivet.server.view.GroupAccess;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member as the real host runs it in a simulation: a vote that outlives its data, and either the
/// machine's [SimCopy] of the shard or a voter.
final class SimMember implements MemberRunner.RunningMember, CloneSource {
  private final SimNode node;
  private final SimulatedGroup group;
  private final SimCopy copy;
  private final SharedQuorum vote;
  private MemberSpec spec;
  private @Nullable SimRuntime voterRuntime;
  private @Nullable MemberRun voter;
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
    voterRuntime = new SimRuntime(node.process, node.process.newRun(), copy, null);
    voter = voterRuntime.startWithoutData(plan(), new SimVote(node.process.peers, this::quorum));
  }

  MemberSpec spec() {
    return spec;
  }

  /// Whether its data is open, or is to be.
  boolean hasCopy() {
    return spec.hasCopy() || copy.isRunning();
  }

  /// What each of its runs is made from.
  MemberPlan plan() {
    return new MemberPlan(
        spec.shard(),
        () -> group.configOf(node.process, spec),
        () -> spec,
        node.seenFrom(spec.shard()),
        (listener, config, services) ->
            node.process.runBlocking(() -> {
              node.table.opens();
              node.openPort(listener, config);
              node.port.opened(spec.shard(), listener, services);
            }),
        () -> {},
        node::roleChanged);
  }

  /// The quorum for one run.
  ConfigQuorum quorum() {
    return vote.view();
  }

  /// Null unless its data is open.
  @Nullable SimServer server() {
    return copy.server();
  }

  @Override
  public void update(MemberSpec next) {
    spec = next;
    if (voter != null) {
      voter.follow(next);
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
    MemberRun stopped = voter;
    voter = null;
    if (stopped != null) {
      Objects.requireNonNull(voterRuntime)
          .stopMember(stopped::leave, () -> stopped.close(false), () -> voterRuntime = null);
    }
    copy.host(null);
    copy.shutDown(() -> {});
    whenClosed(then);
  }

  private void whenClosed(Runnable then) {
    node.run.later(MS, copy.isRunning() || voterRuntime != null ? () -> whenClosed(then) : then);
  }

  @Override
  public @Nullable GroupAccess group() {
    SimServer server = copy.server();
    if (server != null) {
      return server.access();
    }
    return voter == null ? null : voter.group();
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
