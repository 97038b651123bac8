package io.trivet.server.failover;

import io.trivet.server.config.GroupMember;
import io.trivet.server.view.PauseControl;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The clients of this node, as far as its role in the group concerns them.
///
/// Threads: any; nothing blocks.
public interface GroupClients {

  /// Closes all that are connected. The stage ends when no command that began before the call can
  /// read or change anything any more.
  CompletionStage<?> cut();

  /// Ends when all event loops came round since the call.
  CompletionStage<?> passLoops();

  /// Ends when the commands that began before the call have ended, wherever they run, and the event
  /// loops have come round with their answers.
  CompletionStage<?> finishCommands();

  /// Holds commands back until [#resume], or until `forMs` have passed.
  void pause(PauseControl.Scope scope, long forMs);

  /// Lets them go on.
  void resume();

  /// Another member is primary now, or the same elsewhere; `before` is null if there was none.
  void primaryChanged(@Nullable GroupMember before, GroupMember now);

  /// A standby has come to be in sync, or is so no more.
  void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync);

  /// Closes the connections of a standby, which goes on serving new ones.
  default void disconnect() {}
}
