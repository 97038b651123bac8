package io.trivet.server.dispatch;

import io.trivet.server.resp.KeysAhead;
import io.trivet.server.session.ClientLink;
import io.trivet.server.session.Session;
import org.jspecify.annotations.Nullable;

/// The connection of a session, as far as the dispatcher needs it.
public interface Client extends ClientLink {

  Session session();

  /// Who executes what this member does not; null for clients that are told where it is.
  @Nullable Elsewhere elsewhere();

  /// Lets a glance see so many of the requests that have come behind the one that it gives now.
  default void showRequestsBehind(KeysAhead glance, int mostRequests) {}

  /// Ends the wait that an [RequestState] other than DONE began; on the loop.
  void resume();
}
