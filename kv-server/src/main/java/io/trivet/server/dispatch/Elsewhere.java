package io.trivet.server.dispatch;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import org.jspecify.annotations.Nullable;

/// Has commands executed that are not this member's: each client of the node's own port has one.
///
/// Threads: the client's event loop.
public interface Elsewhere {

  /// Takes a command that the session may run. Its words need to be valid only during the call.
  ///
  /// @return null if it is to be executed here
  @Nullable RequestState take(CommandSpec spec, Request request);

  /// Whether the client waits for another member.
  boolean isAwaited();

  /// The client waits for no keys any more. It is resumed with what another member has taken for it
  /// already, or else closed.
  ///
  /// @return false if it waits for none there
  boolean recallWait();

  /// The client is gone.
  void disconnected();
}
