package io.trivet.server.node;

import io.trivet.raft.ConfigQuorum;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.member.HostedMember;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.Node;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member of a cluster node that starts in the background, and is retried when its start or a
/// restart fails. It delays no other member; `/ready` and the log say what to do.
///
/// Threads: any.
final class SupervisedMember implements HostedMember.Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisedMember.class);

  private final String name;
  private final HostedMember member;
  private final Consumer<ConfigQuorum> voting;
  private final Runnable onFailure;
  private final StartRetries retries = new StartRetries();
  private volatile boolean isStopping;

  /// @param peers null if it has no group
  /// @param voting told when its vote has started
  /// @param onFailure told before the retries begin
  SupervisedMember(
      String name,
      Node node,
      MemberPlan plan,
      @Nullable PeerSide peers,
      Consumer<ConfigQuorum> voting,
      Runnable onFailure) {
    this.name = name;
    this.voting = voting;
    this.onFailure = onFailure;
    this.member = new HostedMember(node, plan, peers, this);
  }

  HostedMember member() {
    return member;
  }

  /// Starts it, without waiting.
  void start() {
    var _ =
        Server.startThread(
            name,
            () -> {
              try {
                member.start();
              } catch (IOException e) {
                retry(e);
              }
            });
  }

  @Override
  public void voting(ConfigQuorum quorum) {
    voting.accept(quorum);
  }

  @Override
  public void restartFailed(IOException cause) {
    var _ = Server.startThread(name, () -> retry(cause));
  }

  private void retry(IOException cause) {
    if (!isStopping) {
      LOG.error("{} failed to start and will be retried: {}", name, cause.getMessage(), cause);
      onFailure.run();
      retries.retry(name, member::start);
    }
  }

  /// It is about to be stopped, and is not retried any more.
  void stopStarting() {
    isStopping = true;
    retries.stop();
  }

  /// Stops it for good, without a last checkpoint and without waiting.
  ///
  /// @param done told afterwards
  void stop(Runnable done) {
    stopStarting();
    var _ =
        Server.startThread(
            name,
            () -> {
              member.leave();
              try {
                member.close(false);
              } catch (IOException e) {
                LOG.warn("{} did not close cleanly, and is removed all the same", name, e);
              }
              done.run();
            });
  }
}
