package io.trivet.server.dispatch;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.execute.Abort;
import io.trivet.server.execute.CommandObserver;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.route.NearbyReads;
import io.trivet.server.session.Session;
import io.trivet.storage.keyspace.ColdMissException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers reads under a standby's lease (ADR 0183). It waits only for the disk, and leaves every
/// other obstacle and every error to the primary.
///
/// Threads: the event loop's.
record StandbyExecution(
    KeyedExecution keyed, ColdWaits coldWaits, BatchClock time, CommandObserver observer) {
  /// Returns null if the primary must answer.
  @Nullable RequestState read(RoutedClient client, CommandSpec spec, Request request) {
    Session session = client.session();
    if (!NearbyReads.isPlainRead(spec)
        || coldWaits.failure(client) != null
        || coldWaits.needsWorker(client)
        || coldWaits.needsDraft(client)) {
      return null;
    }
    Reply reply;
    try {
      var _ = time.nextRequest();
      coldWaits.seedDraws(client);
      reply = keyed.readLeased(session, spec.parse(request, session.databaseIndex()));
    } catch (RuntimeException e) {
      return Abort.of(e, spec) instanceof Abort.Cold(ColdMissException miss)
              && coldWaits.load(client, miss, true, false)
          ? RequestState.AGAIN
          : null;
    }
    if (reply == null) {
      return null;
    }
    int flags = session.identity().readRound();
    session.reply(flags == SettingsPrefix.AT_STANDBY ? Reply.array(List.of(reply)) : reply, 0);
    if ((flags & ~SettingsPrefix.AT_STANDBY) == 0) { // the client's node counts a validated read
      observer.executed(spec, session, request, time.nextRequest(), false);
      observer.answered(spec, session, request);
    }
    return RequestState.DONE;
  }
}
