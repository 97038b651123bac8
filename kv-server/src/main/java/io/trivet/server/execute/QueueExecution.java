package io.trivet.server.execute;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Watches;
import io.trivet.storage.value.Bytes;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Executes what MULTI has queued, in one transaction of the keyspace: one frame, all locks held
/// from the first command to the last (I15).
///
/// Threads: whichever thread holds the transaction.
public final class QueueExecution {

  private final ExecutionServices services;
  private final BlockedClients blocking;

  public QueueExecution(ExecutionServices services, BlockedClients blocking) {
    this.services = services;
    this.blocking = blocking;
  }

  public BlockedClients blocking() {
    return blocking;
  }

  /// Whether a queued command has a handler of this kind.
  public static boolean queues(Transaction transaction, Class<? extends CommandHandler> kind) {
    for (Transaction.Queued queued : transaction.queued()) {
      if (kind.isInstance(queued.spec().handler())) {
        return true;
      }
    }
    return false;
  }

  /// Locks the slots of all queued and watched keys, unless all are locked; returns those keys.
  ///
  /// @throws ColdMissException if keys must be loaded first
  /// @throws NoRoomException if the heap has no room for the queue with its keys
  public static KeyLocks lock(Transaction transaction, OwnedTxn txn) {
    txn.heap().hold(transaction.heapBytes());
    KeyLocks locks = new KeyLocks(txn.keyspace().rules());
    QueuedKeys keys = new QueuedKeys(locks, txn.keyspace().databaseCount(), txn.database());
    boolean onlyReads = true;
    for (Transaction.Queued queued : transaction.queued()) {
      onlyReads &= CommandTraits.onlyReads(queued.spec());
      long before = locks.heapBytes();
      keys.add(queued);
      txn.heap().hold(locks.heapBytes() - before);
      if (queued.spec().has(CommandFlag.USES_LIBRARIES)) {
        locks.addSlot(Libraries.SLOT);
      }
    }
    for (Transaction.Watched watched : transaction.watched()) {
      locks.add(watched.databaseIndex(), watched.key(), false);
    }
    if (onlyReads) {
      txn.expectOnlyReads();
    }
    locks.lock(txn);
    locks.requireResident(txn);
    return locks;
  }

  /// A key as it is now, for WATCH; its slot is locked and nothing is left to commit.
  public Transaction.Watched watched(int database, Bytes key, int epoch, OwnedTxn txn) {
    long sequence = services.endOfLog();
    return new Transaction.Watched(
        database, key, txn.space(), Watches.watch(txn, key, sequence), sequence, epoch);
  }

  /// Whether a key of the transaction's database has changed since WATCH.
  public static boolean isChanged(Transaction.Watched watched, OwnedTxn txn) {
    boolean isComparable =
        watched.epoch() == 0
            || watched.epoch() == txn.keyspace().epoch()
            || txn.keyspace().history().includes(watched.epoch(), watched.sequence());
    return !isComparable
        || Watches.isChanged(
            txn, watched.key(), watched.space(), watched.version(), watched.sequence());
  }

  /// Locks and executes a queue without scripts.
  public Reply execute(Session session, TxnRunner runner) {
    lock(session.transaction(), runner.txn());
    return execute(
        new Attempt(services, session, runner, Attempt.Mode.DECLARED, false, new Scratch()));
  }

  /// Executes the queue; the slots are locked. If its changes do not fit into a frame, or one of
  /// them not into memory, all of them are taken back, and nothing is published.
  ///
  /// @throws ColdMissException if a command needs cold pages, or keys that its words do not name,
  ///   and they must be loaded first; all has been taken back
  /// @throws NoRoomException likewise, if eviction or the end of other requests may make room
  public Reply execute(Attempt attempt) {
    Session session = attempt.session();
    OwnedTxn txn = attempt.txn();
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
      return executeAll(attempt, database);
    } catch (FrameTooLargeException | NoRoomException e) {
      attempt.takeBack(database);
      if (e instanceof NoRoomException need
          && (need.isWorthWaiting() || need.isBudgetContended())
          && attempt.isRepeatable()) {
        throw e;
      }
      return aborted(
          e instanceof NoRoomException need
              ? ErrorReplies.reason(need)
              : ErrorText.CHANGE_TOO_LARGE);
    } catch (LinkConflictException conflict) {
      attempt.takeBack(database);
      return Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, ErrorReplies.error(conflict).sentence());
    } catch (UncheckedIOException | RollbackException e) {
      attempt.takeBack(database); // a lasting transaction reads pages in the middle of a command
      throw e;
    }
  }

  /// The answer to an EXEC that was taken back.
  static Reply aborted(ErrorText reason) {
    return Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, new CommandError(reason).sentence());
  }

  private static Reply executeAll(Attempt attempt, int database) {
    List<Transaction.Queued> queue = attempt.session().transaction().queued();
    List<Reply> replies = new ArrayList<>(queue.size());
    ReplySize size = new ReplySize();
    for (int i = 0; i < queue.size(); i++) {
      try {
        replies.add(attempt.executeQueued(i, size));
      } catch (ColdMissException | ReservedException miss) {
        attempt.takeBack(database);
        if (attempt.isRepeatable() || attempt.mode() != Attempt.Mode.DECLARED) {
          throw miss;
        }
        return aborted(ErrorText.COLD_KEY_IN_TRANSACTION);
      }
    }
    return Reply.array(replies);
  }

  /// Whether nobody can tell that the queue was begun and taken back.
  public static boolean isRepeatable(Transaction transaction) {
    return transaction.queued().stream().allMatch(queued -> isRepeatable(queued.spec()));
  }

  /// Whether the command may be taken back and repeated unnoticed.
  public static boolean isRepeatable(CommandSpec spec) {
    return spec.usesKeyspace()
        || spec.selectsDatabase()
        || CommandTraits.publishes(spec)
        || spec.has(CommandFlag.REPEATABLE);
  }
}
