package io.trivet.server.dispatch;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.Permissions;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.KeyspaceTxn;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Executes what MULTI has queued, in one transaction of the keyspace: one frame, all locks held
/// from the first command to the last (I15).
///
/// Threads: whichever thread holds the transaction.
final class QueueExecution {

  private final Shared shared;
  private final Blocking blocking;

  QueueExecution(Shared shared, Blocking blocking) {
    this.shared = shared;
    this.blocking = blocking;
  }

  Blocking blocking() {
    return blocking;
  }

  boolean needsWholeKeyspace(Transaction transaction) {
    for (Transaction.Queued queued : transaction.queued()) {
      if (queued.spec().handler() instanceof WholeKeyspaceHandler) {
        return true;
      }
    }
    return false;
  }

  /// Locks the slots of all queued and watched keys, unless all are locked.
  ///
  /// @throws ColdMissException if keys must be loaded first
  void lock(Transaction transaction, KeyspaceTxn txn) {
    KeyLocks locks = new KeyLocks();
    QueuedKeys keys = new QueuedKeys(locks, txn.keyspace().databaseCount(), txn.database());
    transaction.queued().forEach(keys::add);
    for (Transaction.Watched watched : transaction.watched()) {
      locks.add(watched.databaseIndex(), watched.key(), false);
    }
    locks.lock(txn);
    locks.requireResident(txn);
  }

  /// The same for one command, before it changes anything: only what goes over the whole keyspace
  /// may have changed where the keys behind it are.
  private static void requireKeys(Transaction.Queued queued, KeyspaceTxn txn) {
    if (txn.holdsAll()) {
      KeyLocks locks = new KeyLocks();
      new QueuedKeys(locks, txn.keyspace().databaseCount(), txn.database()).add(queued);
      locks.requireResident(txn);
    }
  }

  /// A key as it is now, for WATCH; its slot is locked and nothing is left to commit.
  Transaction.Watched watched(int database, Bytes key, KeyspaceTxn txn) {
    return new Transaction.Watched(
        database, key, txn.space(), version(key, txn), shared.endOfLog());
  }

  /// Whether the key is not what it was at WATCH. One that was absent, and is, may have come and
  /// gone: then it was deleted after WATCH.
  private static boolean isChanged(Transaction.Watched watched, KeyspaceTxn txn) {
    long version = version(watched.key(), txn);
    return version != watched.version()
        || (version != Transaction.Watched.ABSENT && txn.space() != watched.space())
        || (version == Transaction.Watched.ABSENT
            && txn.version(watched.key()) > watched.sequence());
  }

  private static long version(Bytes key, KeyspaceTxn txn) {
    return txn.encoding(key) == null ? Transaction.Watched.ABSENT : txn.version(key);
  }

  /// Executes the queue; the slots are locked. If its changes do not fit into a frame, or one of
  /// them not into memory, all of them are taken back, and nothing is published.
  ///
  /// @throws ColdMissException if a command reads keys that its words do not name, and they must be
  ///   loaded first; nothing has happened yet
  Reply execute(Session session, KeyspaceTxn txn) {
    Transaction transaction = session.transaction();
    for (Transaction.Watched watched : transaction.watched()) {
      txn.useDatabase(watched.databaseIndex());
      if (isChanged(watched, txn)) {
        return Reply.absentArray();
      }
    }
    for (Transaction.Queued queued : transaction.queued()) {
      if (queued.spec().has(CommandFlag.WRITE)) {
        txn.requireWritable(); // before anything of the queue has happened
        break;
      }
    }
    int database = session.databaseIndex();
    txn.keepUndo(); // nobody knows yet how large the frame will be
    try {
      return Reply.array(executeAll(session, txn, database));
    } catch (FrameTooLargeException | NoRoomException e) {
      txn.breakOff(e);
      session.select(database);
      session.dropPublications();
      CommandError cause =
          new CommandError(
              e instanceof NoRoomException ? ErrorText.OUT_OF_MEMORY : ErrorText.CHANGE_TOO_LARGE);
      return Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, cause.sentence());
    }
  }

  private List<Reply> executeAll(Session session, KeyspaceTxn txn, int database) {
    Transaction transaction = session.transaction();
    List<Reply> replies = new ArrayList<>(transaction.queued().size());
    ReplySize size = new ReplySize();
    boolean mayBeginAnew = true;
    for (Transaction.Queued queued : transaction.queued()) {
      txn.useDatabase(session.databaseIndex());
      mayBeginAnew &= !txn.hasEffects() && readsOnlyKeys(queued.spec());
      try {
        replies.add(executeOne(session, txn, queued, size));
      } catch (ColdMissException miss) {
        if (mayBeginAnew) {
          session.select(database);
          throw miss;
        }
        replies.add(failed(session, Reply.error(ErrorText.COLD_KEY_IN_TRANSACTION)));
      }
    }
    return replies;
  }

  /// Whether the command, as long as it writes nothing, may be repeated unnoticed.
  private static boolean readsOnlyKeys(CommandSpec spec) {
    return spec.handler() instanceof KeyspaceHandler
        || spec.handler() instanceof WholeKeyspaceHandler
        || spec.selectsDatabase();
  }

  private Reply executeOne(
      Session session, KeyspaceTxn txn, Transaction.Queued queued, ReplySize size) {
    CommandSpec spec = queued.spec();
    CommandError denied = Permissions.refusalAtExec(spec, queued.request(), session);
    if (denied != null) {
      return failed(session, denied.reply());
    }
    long startedNs = shared.clock().monotonicNs();
    int changedBytes = txn.changedBytes();
    Reply reply;
    boolean failed = false;
    try {
      size.requireRoom();
      session.executes(spec, txn);
      requireKeys(queued, txn);
      Call call = spec.parse(queued.request());
      call.reuse(spec, queued.request(), session.databaseIndex());
      reply = spec.handler().executeAtOnce(call, session, txn);
      if (spec.has(CommandFlag.READONLY)) {
        size.add(reply);
      } else {
        size.addAnyway(reply); // what has changed something must say so
      }
    } catch (ColdMissException | FrameTooLargeException e) {
      throw e;
    } catch (RuntimeException e) {
      if (txn.changedBytes() != changedBytes) {
        throw e; // half a command: the transaction cannot end well
      }
      if (e instanceof NoRoomException && spec.has(CommandFlag.WRITE)) {
        throw e; // no fault of the command, and those behind it count on it
      }
      reply = Failure.reply(e, spec.name());
    }
    if (reply instanceof Reply.Failure) {
      failed(session, reply);
      failed = true;
    }
    long durationNs = shared.clock().monotonicNs() - startedNs;
    shared.observer().executed(spec, session, queued.request(), durationNs, failed);
    return reply;
  }

  private static Reply failed(Session session, Reply reply) {
    if (reply instanceof Reply.Failure(String text)) {
      session.countError(text);
    }
    return reply;
  }
}
