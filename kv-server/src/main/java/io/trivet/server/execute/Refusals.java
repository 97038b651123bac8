package io.trivet.server.execute;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.RequestSize;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Router;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ServingState;
import org.jspecify.annotations.Nullable;

/// Why a request is not executed, and how its client is told.
///
/// Threads: the client's event loop.
public final class Refusals {

  private final ExecutionServices services;

  public Refusals(ExecutionServices services) {
    this.services = services;
  }

  /// Why no member would execute a request of this session, or null.
  public static @Nullable CommandError refusal(Session session, CommandSpec spec, Request request) {
    if (!spec.acceptsCount(request.count())) {
      return new CommandError(ErrorText.WRONG_ARITY, spec.name());
    }
    CommandError tooLarge = RequestSize.refusal(spec, request, session.retained().freeHeap());
    if (tooLarge == null) {
      tooLarge = session.retained().refusal(spec, request, isQueued(session, spec));
    }
    if (tooLarge == null) {
      return session.refusal(spec, request);
    }
    if (spec.handler() == FlowHandler.WATCH && !session.identity().isCrossShard()) {
      session.transaction().refuseWatch();
    }
    return tooLarge;
  }

  /// Why this member cannot execute a request that was routed to it, or null.
  public @Nullable CommandError refusalHere(Session session, CommandSpec spec) {
    if (session.server().storage().isMemoryFull() && session.needsMemory(spec)) {
      return new CommandError(ErrorText.OUT_OF_MEMORY);
    }
    if (spec.has(CommandFlag.TELLS_BUSY) && session.entrance() != Entrance.PEER) {
      return session.server().scripts().longRun().busy();
    }
    return needsDisk(session, spec)
            && services.logRoom().isDiskShort()
            && services.logRoom().refuses(drains(session, spec))
        ? new CommandError(ErrorText.DISK_RESERVE)
        : null;
  }

  private static boolean drains(Session session, CommandSpec spec) {
    return spec.handler() == FlowHandler.EXEC
        ? session.transaction().queued().stream()
            .map(Transaction.Queued::spec)
            .filter(queued -> queued.has(CommandFlag.WRITE))
            .allMatch(DrainRule::drains)
        : DrainRule.drains(spec);
  }

  /// On a node's own port only EXEC tells whose disk the queued writes are for.
  private static boolean needsDisk(Session session, CommandSpec spec) {
    return session.writes(spec)
        && !(session.entrance() == Entrance.NODE && isQueued(session, spec));
  }

  /// Whether a command is kept for EXEC.
  public static boolean isQueued(Session session, CommandSpec spec) {
    return session.inTransaction() && !spec.has(CommandFlag.NOT_QUEUED);
  }

  /// A command that may not be queued breaks the transaction; an EXEC that may not run ends it.
  /// Another node that hears that this member does not serve takes all to the one that does, what
  /// it has sent behind this command too: so nothing of that may be executed here (I28, I29).
  public void refuse(Session session, CommandSpec spec, CommandError reason) {
    services.observer().rejected(spec);
    if (session.entrance() == Entrance.PEER && reason.isOfRole()) {
      session.reply(reason.reply(), 0);
      session.closeAfterReply();
      return;
    }
    CommandError refusal = Router.worded(reason, session);
    if (spec.handler() == FlowHandler.EXEC) {
      session.transaction().close();
      session.reply(
          refusal.isRedirect()
              ? refusal.reply()
              : Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, refusal.sentence()),
          0);
    } else {
      session.transaction().breakOff(refusal.sentence());
      session.reply(refusal.reply(), 0);
    }
  }

  /// The error of an EXEC whose queue is incomplete. A forwarding node has already answered QUEUED
  /// to its client, who can learn the cause only from this.
  public static CommandError ofBrokenTransaction(Session session) {
    String cause = session.transaction().firstError();
    return session.entrance() == Entrance.PEER && cause != null
        ? new CommandError(ErrorText.EXEC_ABORTED_BECAUSE, cause)
        : new CommandError(ErrorText.EXEC_ABORTED);
  }

  /// Refuses a write that was admitted, and found that the node may write no more.
  public void refuseLate(Session session, CommandSpec spec) {
    boolean isPrimary = session.server().group().serving() instanceof ServingState.TooFewCopies;
    refuse(
        session,
        spec,
        new CommandError(isPrimary ? ErrorText.NO_REPLICAS : ErrorText.CLUSTER_DOWN));
  }
}
