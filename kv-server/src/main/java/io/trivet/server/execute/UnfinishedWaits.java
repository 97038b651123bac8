package io.trivet.server.execute;

import io.trivet.server.command.Call;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Session;
import java.util.IdentityHashMap;

/// Blocking commands that statistics and the slow log do not know of yet: as in Redis, a command
/// counts when it is answered, with the time that it ran before it waited. Monitors see it at once.
///
/// Threads: the event loop's.
final class UnfinishedWaits {

  private record Begun(Call call, long durationNs) {}

  private final CommandObserver observer;
  private final IdentityHashMap<Session, Begun> begun = new IdentityHashMap<>();

  UnfinishedWaits(CommandObserver observer) {
    this.observer = observer;
  }

  /// The command of a session has run for `durationNs`, and waits now.
  void begin(Session session, BlockedCall blocked, long durationNs) {
    Call call = blocked.call();
    begun.put(session, new Begun(call, durationNs));
    observer.began(call.spec(), session, call.request(), call.databaseIndex());
  }

  /// It has just been answered.
  void end(Session session) {
    Begun wait = begun.remove(session);
    if (wait != null) {
      Call call = wait.call();
      observer.ended(
          call.spec(), session, call.request(), wait.durationNs(), session.isErrorAnswered());
      observer.answered(call.spec(), session, call.request());
    }
  }

  /// It will not count as executed: it was refused, or its client has gone.
  void forget(Session session) {
    begun.remove(session);
  }
}
