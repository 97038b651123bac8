package io.trivet.server.execute;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Route;
import io.trivet.server.session.Session;

/// Hears of every command that was executed or refused: statistics, slow log, latency.
///
/// Threads: called on the event loop or worker that executed.
public interface CommandObserver {

  /// A command ran for `durationNs`; the request is valid during the call only.
  void executed(
      CommandSpec spec, Session session, Request request, long durationNs, boolean failed);

  /// A command begins to run a script in a database, and [#executed] follows; or it begins to wait
  /// for keys, and [#ended] follows if it is answered.
  void began(CommandSpec spec, Session session, Request request, int database);

  /// [#executed] of a command that monitors have seen already.
  void ended(CommandSpec spec, Session session, Request request, long durationNs, boolean failed);

  /// [#executed] of a command that a script has called.
  void called(
      CommandSpec spec,
      Session session,
      Request request,
      int database,
      long durationNs,
      boolean failed);

  /// The reply to a client's request has just been put into its outbox. Called on its event loop.
  default void answered(CommandSpec spec, Session session, Request request) {
    answered(spec, session, request, session.outbox().lastReplyBytes());
  }

  /// The same for a reply that other members have encoded.
  void answered(CommandSpec spec, Session session, Request request, int replyBytes);

  /// A request is about to follow a route that leads to no member of this node.
  ///
  /// @return to be run if it is not routed again
  Runnable routed(Route route, CommandSpec spec, Session session, Request request);

  /// Whether a client has sent MONITOR.
  boolean isMonitored();

  /// A command was refused before it ran.
  void rejected(CommandSpec spec);
}
