package io.trivet.server.route;

import io.trivet.raft.NodeAddress;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.server.session.StandbyReads;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ServingState;
import io.trivet.storage.key.Slot;
import org.jspecify.annotations.Nullable;

/// What a node without a cluster answers where its role does not let it serve a command. All of it
/// is said before anything is executed, so that a client may ask again elsewhere (I27).
///
/// | node | writes | reads | reads after READONLY, or with `standby-reads` |
/// |---|---|---|---|
/// | primary with too few copies | NOREPLICAS | served | served |
/// | standby | READONLY | MOVED | served; MASTERDOWN if too old, LOADING if it is being copied |
/// | standby that knows no primary | CLUSTERDOWN | CLUSTERDOWN | the same |
/// | voter | MOVED | MOVED | MOVED |
/// | voter that knows no primary, any other node | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN |
///
/// A member that has just lost its role holds the command first, see [Route.Wait.Role].
///
/// A command reads or writes if it is executed on the keyspace; EXEC does what its queue does. A
/// script counts as a read where reads are served, and each write of it is refused by itself.
///
/// Threads: those of the sessions.
final class RoleRules {
  /// Stands for all slots where a command names no key.
  private static final int ANY_SLOT = 0;

  private RoleRules() {}

  /// Why a command is refused in a state other than [ServingState#SERVING], or null.
  static @Nullable CommandError refusal(
      ServingState state, CommandSpec spec, Request request, Session session) {
    if (spec.group() == CommandGroup.CLUSTER) {
      return null; // it refuses itself
    }
    boolean writes = session.writes(spec);
    if (!writes && !reads(spec, session.transaction())) {
      return null;
    }
    return switch (state) {
      case ServingState.Serving _ -> null;
      case ServingState.TooFewCopies _ -> writes ? new CommandError(ErrorText.NO_REPLICAS) : null;
      case ServingState.Unsettled _ -> new CommandError(ErrorText.CLUSTER_DOWN);
      case ServingState.Voter(NodeAddress primary) -> elsewhere(primary, spec, request, session);
      case ServingState.Standby standby when !writes && StandbyReads.areAllowed(session) ->
          StandbyReads.stale(standby, spec, session);
      case ServingState.Standby standby
          when mayWrite(spec, session.transaction()) && standby.primary() != null ->
          new CommandError(ErrorText.READ_ONLY);
      case ServingState.Standby(NodeAddress primary, var _) ->
          elsewhere(primary, spec, request, session);
    };
  }

  private static CommandError elsewhere(
      @Nullable NodeAddress primary, CommandSpec spec, Request request, Session session) {
    return primary == null
        ? new CommandError(ErrorText.CLUSTER_DOWN)
        : new CommandError(
            ErrorText.MOVED, slot(spec, request, session.transaction()), primary.place());
  }

  /// For a client that has sent CLIENT CAPA redirect, REDIRECT replaces READONLY and MOVED.
  static CommandError worded(CommandError refusal, Session session) {
    if (!session.traits().followsRedirects()
        || !(refusal.text().startsWith("READONLY ") || refusal.text().startsWith("MOVED "))) {
      return refusal;
    }
    NodeAddress primary =
        switch (session.server().group().serving()) {
          case ServingState.Standby standby -> standby.primary();
          case ServingState.Voter voter -> voter.primary();
          case ServingState.Serving _, ServingState.TooFewCopies _, ServingState.Unsettled _ ->
              null;
        };
    return primary == null ? refusal : new CommandError(ErrorText.REDIRECT, primary.place());
  }

  /// A client of Sentinel looks for the primary when it hears READONLY, and knows no MOVED.
  static boolean mayWrite(CommandSpec spec, Transaction transaction) {
    return spec.handler() == FlowHandler.EXEC
        ? transaction.queued().stream().anyMatch(queued -> queued.spec().mayWrite())
        : spec.mayWrite();
  }

  static boolean reads(CommandSpec spec, Transaction transaction) {
    return spec.handler() == FlowHandler.EXEC
        ? transaction.queued().stream().anyMatch(queued -> queued.spec().usesKeyspace())
        : spec.usesKeyspace();
  }

  /// The slot of the first key.
  private static int slot(CommandSpec spec, Request request, Transaction transaction) {
    if (spec.handler() != FlowHandler.EXEC) {
      return slot(spec, request);
    }
    for (Transaction.Queued queued : transaction.queued()) {
      if (queued.spec().hasKeys()) {
        return slot(queued.spec(), queued.request());
      }
    }
    return ANY_SLOT;
  }

  private static int slot(CommandSpec spec, Request request) {
    KeyPositions positions = new KeyPositions();
    return spec.hasKeys() && spec.keys(request, positions) && positions.count() > 0
        ? Slot.of(request.word(positions.word(0)).array())
        : ANY_SLOT;
  }
}
