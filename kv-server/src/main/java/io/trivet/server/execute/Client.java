package io.trivet.server.execute;

import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.KeysAhead;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestReader;
import io.trivet.server.route.Router;
import io.trivet.server.session.ClientLink;
import io.trivet.server.session.Session;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connection of a session, as far as the execution of its commands needs it.
public interface Client extends ClientLink {

  Session session();

  /// Decides where its requests are executed.
  Router router();

  /// Lets a glance see so many of the requests that have come behind the one that it gives now.
  default void showRequestsBehind(KeysAhead glance, int mostRequests) {}

  /// A reader of the first bytes behind the present request; null if there are none.
  default @Nullable RequestReader requestsBehind(int mostBytes) {
    return null;
  }

  /// Drops requests that [#requestsBehind] has shown, while the client waits for the present one.
  default void skipRequests(int bytes) {}

  /// Ends the wait that an [RequestState] other than DONE began; on the loop.
  void resume();

  /// Ends a wait that [RequestState#AGAIN] began; on the loop. It may come late: a client that has
  /// left a stopped member does not wait for that any more.
  default void retry() {
    resume();
  }

  /// The client's present command will be answered later, without depending on its member's
  /// commits. If that member stops first, `answer` gets an error.
  default void deferred(Consumer<Reply> answer) {}

  /// The command that the client waits for was not executed: `request` is routed in its place.
  void routeAgain(Request request);

  /// The receipt of its current request (ADR 0101).
  default Receipt receipt() {
    return session().outbox().receipt(session().protocol());
  }
}
