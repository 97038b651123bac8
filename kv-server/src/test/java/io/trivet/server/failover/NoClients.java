package io.trivet.server.failover;

import io.trivet.server.config.GroupMember;
import io.trivet.server.view.PauseControl;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The clients of a member that has none.
class NoClients implements GroupClients {
  @Override
  public CompletionStage<?> cut() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public CompletionStage<?> passLoops() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public CompletionStage<?> finishCommands() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void pause(PauseControl.Scope scope, long forMs) {}

  @Override
  public void resume() {}

  @Override
  public void primaryChanged(@Nullable GroupMember before, GroupMember now) {}

  @Override
  public void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync) {}
}
