package io.trivet.server.execute;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.ReadOnlyException;
import io.trivet.storage.txn.SlotTakenException;
import io.trivet.storage.txn.WrongTypeException;

/// Why a transaction has ended without the effects of its request. Event loops, retries of blocked
/// commands and workers wait in different ways, so each has its own switch over this.
public sealed interface Abort {
  /// Keys or pages must be read from disk; then the request can run again.
  record Cold(ColdMissException miss) implements Abort {}

  /// Memory has no room now, but eviction may make some.
  record NoRoom(NoRoomException need) implements Abort {}

  /// Other requests hold the node's budget, of which this one needs at least so many bytes.
  record Contended(long bytes) implements Abort {
    /// Why the request is refused if it cannot wait.
    public CommandError error() {
      return new CommandError(ErrorText.REQUEST_BUDGET_CONTENDED);
    }
  }

  /// Another transaction has reserved what the request needs.
  record Reserved(Claims claims) implements Abort {}

  /// A long script or walk holds a slot, or the turn that the request needs.
  record SlotTaken() implements Abort {}

  /// A script needs a second shard, or a result is large, so the request must run as a transaction
  /// across shards.
  record OtherShard() implements Abort {}

  /// The request writes, and the member may not write any more.
  record ReadOnly() implements Abort {}

  /// An ordinary error, which depends only on what the transaction has read (I21).
  record Rejected(Reply reply) implements Abort {}

  /// Any other error, which may depend on anything in the log.
  record Failed(Reply reply) implements Abort {}

  /// What an exception of [TxnRunner] or of a handler means.
  static Abort of(RuntimeException e, CommandSpec spec) {
    return of(e, spec.name());
  }

  /// The same for work that is not one command.
  static Abort of(RuntimeException e, String name) {
    return switch (e) {
      case ColdMissException miss -> new Cold(miss);
      case NoRoomException need when need.isWorthWaiting() -> new NoRoom(need);
      case NoRoomException need when need.isBudgetContended() -> new Contended(need.bytes());
      case ReservedException conflict -> new Reserved(conflict.claims());
      case SlotTakenException _ -> new SlotTaken();
      case RollbackException back when back.needsOtherShard() -> new OtherShard();
      case ReadOnlyException _ -> new ReadOnly();
      case CommandError _, WrongTypeException _, NoRoomException _ ->
          new Rejected(ErrorReplies.reply(e, name));
      default -> new Failed(ErrorReplies.reply(e, name));
    };
  }
}
