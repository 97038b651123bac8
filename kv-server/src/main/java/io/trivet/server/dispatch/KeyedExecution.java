package io.trivet.server.dispatch;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.EntryHandler;
import io.trivet.server.command.ErrandHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ScanLimitException;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/// Executes commands on keys in the transaction of one event loop: locks, handler, waiters that it
/// has fed, commit, reply. What is thrown leaves no lock held, and is the caller's to answer.
///
/// Threads: the event loop's.
final class KeyedExecution {

  /// What a command makes of a word of its request on the heap beside its bytes, about.
  private static final int WORD_BYTES = 48;

  private final Shared shared;
  private final KeyspaceTxn txn;
  private final BatchClock time;
  private final Blocking blocking;
  private final QueueExecution exec;
  private final Errands errands;
  private final KeyPositions positions = new KeyPositions();
  private final KeyLocks locks = new KeyLocks();

  KeyedExecution(
      Shared shared,
      KeyspaceTxn txn,
      BatchClock time,
      Blocking blocking,
      QueueExecution exec,
      Errands errands) {
    this.shared = shared;
    this.txn = txn;
    this.time = time;
    this.blocking = blocking;
    this.exec = exec;
    this.errands = errands;
  }

  /// Executes a request where it lies; false if it has to go the plain way.
  boolean inPlace(Client client, NativeHandler handler, Request request) {
    Session session = client.session();
    int slot = Slot.of(request.place(1), request.length(1));
    shared.begin(txn, session.databaseIndex(), time.nowMs());
    if (session.traits().leavesAccessClock()) {
      txn.keepAccessClock();
    }
    int bytesBefore = session.outbox().openBytes();
    txn.lock(slot);
    boolean done;
    try {
      done = handler.execute(request, slot, txn, session.outbox().open(), session.protocol());
    } catch (ColdMissException | FrameTooLargeException _) {
      done = false; // the plain way meets it again, and waits or refuses
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit();
      txn.unlock();
    }
    if (done) {
      session.outbox().replied(bytesBefore, txn.observedSequence());
    }
    return done;
  }

  /// Executes a command that neither waits nor leaves the loop.
  RequestState run(Client client, Call call, KeyspaceHandler handler) {
    Session session = client.session();
    lockKeys(client, call);
    Reply reply;
    try {
      reply = handler.execute(call, requireResident());
      blocking.serve(txn);
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  /// Lists or counts keys; false if that needs a worker.
  boolean scan(Client client, Call call, ScanHandler handler) {
    Session session = client.session();
    shared.begin(txn, call.databaseIndex(), time.nowMs());
    session.executes(call.spec(), txn);
    Reply reply;
    try {
      reply = handler.read(call, txn.scan().brief());
    } catch (ScanLimitException _) {
      return false;
    } finally {
      txn.commit();
    }
    session.reply(reply, txn.observedSequence());
    return true;
  }

  /// The first step of a command with an errand, or, when the request comes again, the last.
  RequestState errand(Client client, Call call, ErrandHandler handler) {
    ErrandHandler.Errand back = errands.of(client);
    if (back != null) {
      return run(client, call, (_, locked) -> back.end(locked));
    }
    lockKeys(client, call);
    ErrandHandler.Errand errand;
    try {
      txn.requireWritable();
      errand = handler.begin(call, client.session().server(), requireResident());
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit(); // the deletion of keys that it found expired
      txn.unlock();
    }
    errands.start(client, errand);
    return RequestState.AGAIN;
  }

  /// Answers a blocking command, or lets it wait.
  RequestState attempt(
      Client client, Call call, BlockingHandler handler, long timeoutMs, long deadlineNs) {
    Session session = client.session();
    lockKeys(client, call);
    Reply reply;
    try {
      reply = handler.attempt().execute(call, requireResident());
      if (reply == null) {
        if (timeoutMs == BlockingHandler.NOT_AT_ALL) {
          reply = handler.atTimeout().apply(call);
        } else {
          txn.commit(); // the deletion of keys that it found expired
          blocking.wait(client, call, handler, keys(call), deadlineNs, txn.observedSequence());
          return RequestState.WAITING;
        }
      }
      blocking.serve(txn);
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  /// Notes the versions of keys for a later EXEC.
  RequestState watch(Client client, Call call) {
    Session session = client.session();
    if (session.inTransaction()) {
      throw new CommandError(ErrorText.WATCH_INSIDE_MULTI);
    }
    lockKeys(client, call);
    try {
      List<Bytes> keys = keys(call);
      txn.requireResident(keys); // what has expired is deleted now: it is no change later
      txn.commit();
      for (Bytes key : keys) {
        session
            .transaction()
            .watch(exec.watched(session.databaseIndex(), key, txn), session.member().shard());
      }
    } finally {
      txn.commit();
      txn.unlock();
    }
    session.reply(Reply.OK, 0);
    return RequestState.DONE;
  }

  /// Executes what the client has queued, none of which needs a worker.
  RequestState exec(Session session) {
    shared.begin(txn, session.databaseIndex(), time.nowMs());
    Reply reply;
    try {
      reply = exec.execute(session, txn);
      blocking.serve(txn);
      session.transaction().close();
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      blocking.answer(txn.commit());
      txn.unlock();
    }
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  private void lockKeys(Client client, Call call) {
    call.spec().keys(call, positions);
    shared.begin(txn, call.databaseIndex(), time.nowMs());
    long wordBytes = (long) WORD_BYTES * call.request().count();
    txn.heap().hold(wordBytes + (long) KeyLocks.KEY_BYTES * positions.count());
    if (client.session().traits().leavesAccessClock()
        && !call.spec().has(CommandFlag.ALWAYS_TOUCHES)) {
      txn.keepAccessClock();
    }
    client.session().executes(call.spec(), txn);
    int frameBytes = Dispatcher.frameBytes(call.request());
    txn.expect(frameBytes);
    txn.heap().growth().beginCommand(call.spec().has(CommandFlag.DENY_OOM) ? frameBytes : 0);
    Request request = call.request();
    if (positions.count() == 1 && request.heap() == null) {
      txn.lockKey(request.place(positions.word(0)), request.length(positions.word(0)));
    } else {
      locks.clear();
      locks.add(request, positions, call.databaseIndex(), needsValues(call.spec()));
      locks.lock(txn);
    }
  }

  /// The keys of the call that were locked.
  private List<Bytes> keys(Call call) {
    return IntStream.range(0, positions.count())
        .mapToObj(i -> call.request().word(positions.word(i)))
        .toList();
  }

  /// The transaction, all of whose keys are in memory if there are several: so a miss never comes
  /// after a change. A single key is met first of all anyway.
  private KeyspaceTxn requireResident() {
    if (positions.count() > 1) {
      locks.requireResident(txn);
    }
    return txn;
  }

  /// Whether a command uses what its keys hold, or only what is known of them.
  static boolean needsValues(CommandSpec spec) {
    return !(spec.handler() instanceof EntryHandler)
        && !(spec.handler() instanceof ScriptHandler)
        && spec.handler() != FlowHandler.WATCH;
  }
}
