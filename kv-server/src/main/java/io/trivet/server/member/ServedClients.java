package io.trivet.server.member;

import io.trivet.server.config.GroupMember;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.failover.GroupClients;
import io.trivet.server.net.Listener;
import io.trivet.server.pubsub.PrimaryAnnouncement;
import io.trivet.server.view.PauseControl;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The clients of this node, for its group.
public final class ServedClients implements GroupClients {

  private final Listener listener;
  private final WorkerPool workers;
  private final PauseControl pauses;
  private final PrimaryAnnouncement announcement;
  private final Runnable endTenure;
  private final String nodeId;

  /// @param endTenure forgets what else waits for a commit, when clients are cut
  public ServedClients(
      Listener listener,
      WorkerPool workers,
      PauseControl pauses,
      PrimaryAnnouncement announcement,
      Runnable endTenure,
      String nodeId) {
    this.listener = listener;
    this.workers = workers;
    this.pauses = pauses;
    this.announcement = announcement;
    this.endTenure = endTenure;
    this.nodeId = nodeId;
  }

  @Override
  public CompletionStage<?> cut() {
    return listener
        .closeClients()
        .thenCompose(_ -> workers.finishSubmitted())
        .thenCompose(_ -> listener.passLoops()) // a worker's result may start a transaction
        .thenRun(endTenure);
  }

  @Override
  public void disconnect() {
    var _ = listener.closeClients();
  }

  @Override
  public CompletionStage<?> passLoops() {
    return listener.passLoops();
  }

  @Override
  public CompletionStage<?> finishCommands() {
    return listener
        .passLoops()
        .thenCompose(_ -> workers.finishSubmitted())
        .thenCompose(_ -> listener.passLoops());
  }

  @Override
  public void pause(PauseControl.Scope scope, long forMs) {
    pauses.pauseForHandOver(scope, forMs);
  }

  @Override
  public void resume() {
    pauses.unpauseAfterHandOver();
  }

  @Override
  public void primaryChanged(@Nullable GroupMember before, GroupMember now) {
    announcement.changed(before == null ? null : before.client(), now.client());
    if (before != null && !before.id().equals(now.id()) && before.id().text().equals(nodeId)) {
      cutLatecomers();
    }
  }

  @Override
  public void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync) {
    announcement.standbyChanged(standby.client(), primary.client(), isInSync);
  }

  /// Clients that came back to this node, the primary before, before they could learn of the next
  /// one would stay: READONLY is no reason for a pool to drop a connection. What was announced goes
  /// out first.
  private void cutLatecomers() {
    var _ =
        listener
            .passLoops()
            .thenCompose(_ -> listener.passLoops())
            .thenCompose(_ -> listener.closeClients());
  }
}
