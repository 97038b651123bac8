package io.trivet.server.dispatch;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.execute.BlockedClients;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.CommandExecutor;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.KeyLocks;
import io.trivet.server.execute.NativeHandler;
import io.trivet.server.execute.QueueExecution;
import io.trivet.server.execute.RequestState;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.route.NearbyReads;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.LeasedReads;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.ReadVersions;
import io.trivet.storage.txn.ScanLimitException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Executes commands on keys on one event loop: locks their slots, calls the handler through the
/// [TxnRunner], and replies. What is thrown is the caller's to answer.
///
/// Threads: the event loop's.
final class KeyedExecution {

  /// What a command makes of a word of its request on the heap beside its bytes, about.
  private static final int WORD_BYTES = 48;

  /// One for its lock, and one for the handler.
  private static final int KEY_COPIES = 2;

  private static final int FEW_KEYS = 1024;

  /// The client's node holds a result until the second round, outside its request budget.
  private static final int MAX_ROUND_RESULT_BYTES = 128 << 10;

  private final TxnRunner runner;
  private final OwnedTxn txn;
  private final BatchClock time;
  private final BlockedClients blocking;
  private final QueueExecution exec;
  private final RemoteCalls remoteCalls;
  private final KeyPositions positions = new KeyPositions();
  private final KeyLocks locks = new KeyLocks(PlacementRules.NONE);

  /// Made once, so that no command allocates it.
  private final BiFunction<Session, Call, Reply> lockAndExecute = this::lockAndExecute;

  KeyedExecution(
      TxnRunner runner,
      BatchClock time,
      BlockedClients blocking,
      QueueExecution exec,
      RemoteCalls remoteCalls) {
    this.runner = runner;
    this.txn = runner.txn();
    this.time = time;
    this.blocking = blocking;
    this.exec = exec;
    this.remoteCalls = remoteCalls;
  }

  /// Executes a request where it lies; false if it has to go the plain way.
  boolean inPlace(Client client, NativeHandler handler, Request request) {
    Session session = client.session();
    int slot = txn.keyspace().slotOf(request.place(1), request.length(1));
    runner.begin(session.databaseIndex(), time.nowMs());
    int bytesBefore = session.outbox().openBytes();
    try {
      if (!runner.runInPlace(session, handler, request, slot)) {
        return false;
      }
    } catch (ColdMissException
        | ReservedException
        | FrameTooLargeException
        | LinkConflictException _) {
      return false; // the plain way meets it again, and waits or refuses
    }
    session.outbox().replied(bytesBefore, txn.observedSequence());
    return true;
  }

  /// Executes a command that neither waits nor leaves the loop.
  RequestState run(Client client, Call call) {
    begin(call);
    return answer(
        client.session(), runner.runAndServe(blocking, lockAndExecute, client.session(), call));
  }

  private Reply lockAndExecute(Session session, Call call) {
    return CommandExecutor.execute(txn, session, call, lock(call));
  }

  /// Executes a round of a validated read, and replies as [SettingsPrefix#WITH_VERSIONS] describes.
  RequestState readRound(Session session, Call call) {
    Reply reply = null;
    for (int attempt = 0; reply == null && attempt < 2; attempt++) {
      begin(call);
      reply = runner.<@Nullable Reply>runAndServe(blocking, () -> readWithVersions(session, call));
    }
    return answer(session, reply == null ? Reply.absentArray() : reply);
  }

  /// Executes a read, or a round of one, under the read lease of a standby (I39).
  ///
  /// @return a reply that depends only on committed frames; null if the primary must answer
  @Nullable Reply readLeased(Session session, Call call) {
    LeasedReads lease = session.server().group().leasedReads();
    if (lease == null || !lease.request()) {
      return null;
    }
    boolean isRound = (session.identity().readRound() & ~SettingsPrefix.AT_STANDBY) != 0;
    begin(call);
    txn.readOnly();
    return runner.<@Nullable Reply>run(() -> {
      Reply reply = isRound ? readWithVersions(session, call) : lockAndExecute(session, call);
      List<Bytes> keys = keys(call);
      if (txn.hidesExpired() || !lease.permits(keys, txn.observedSequence())) {
        return null;
      }
      if (!session.caller().keepsAccessClock()) {
        lease.used(call.databaseIndex(), keys);
      }
      return reply;
    });
  }

  /// Returns null without executing if keys have expired: their deletion has no version yet.
  private @Nullable Reply readWithVersions(Session session, Call call) {
    boolean executes = (session.identity().readRound() & SettingsPrefix.WITH_VERSIONS) != 0;
    boolean needsValues = executes && CommandTraits.needsValues(call.spec());
    List<Bytes> keys = call.request().words(1, call.request().count());
    locks.clear(txn.keyspace().rules());
    keys.forEach(key -> locks.add(call.databaseIndex(), key, needsValues));
    locks.lock(txn);
    locks.requireResident(txn);
    Bytes versions = ReadVersions.of(txn, keys);
    if (versions == null) {
      return null;
    }
    if (!executes) {
      return Reply.array(List.of(Reply.bulk(versions)));
    }
    Reply result = CommandExecutor.execute(txn, session, call, null);
    return ReplySize.bytes(result) > MAX_ROUND_RESULT_BYTES
        ? Reply.absentArray()
        : Reply.array(List.of(Reply.bulk(versions), result));
  }

  /// Lists or counts keys; false if that needs a worker.
  boolean scan(Client client, Call call, ScanHandler handler) {
    Session session = client.session();
    runner.begin(call.databaseIndex(), time.nowMs());
    try {
      answer(session, runner.run(() -> CommandExecutor.scanBriefly(txn, session, call, handler)));
      return true;
    } catch (ScanLimitException _) {
      return false;
    }
  }

  /// The first step of a command with a remote call, or, when the request comes again, the last.
  RequestState remoteCall(Client client, Call call, RemoteCallHandler handler) {
    RemoteCallHandler.RemoteCall back = remoteCalls.of(client);
    begin(call);
    if (back != null) {
      Session session = client.session();
      return answer(
          session,
          runner.runAndServe(
              blocking, () -> CommandExecutor.endRemoteCall(txn, session, call, back, lock(call))));
    }
    remoteCalls.start(
        client,
        runner.run(() -> {
          txn.requireWritable();
          return CommandExecutor.beginRemoteCall(txn, client.session(), call, handler, lock(call));
        }));
    return RequestState.AGAIN;
  }

  /// Answers a blocking command, or lets it wait.
  RequestState attempt(
      Client client, Call call, BlockingHandler handler, long timeoutMs, long deadlineNs) {
    begin(call);
    Reply reply =
        runner.<@Nullable Reply>runAndServe(
            blocking, () -> answerOrWait(client, call, handler, timeoutMs, deadlineNs));
    return reply == null ? RequestState.WAITING : answer(client.session(), reply);
  }

  private @Nullable Reply answerOrWait(
      Client client, Call call, BlockingHandler handler, long timeoutMs, long deadlineNs) {
    Reply reply = CommandExecutor.attempt(txn, client.session(), call, handler, lock(call));
    if (reply != null) {
      return reply;
    }
    if (timeoutMs == BlockingHandler.NOT_AT_ALL) {
      return handler.atTimeout().apply(call);
    }
    runner.commit(); // the deletion of keys that it found expired
    blocking.wait(client, call, handler, keys(call), deadlineNs, txn.observedSequence());
    return null;
  }

  /// Notes the versions of keys for a later EXEC.
  RequestState watch(Client client, Call call) {
    Session session = client.session();
    if (session.inTransaction()) {
      throw new CommandError(ErrorText.WATCH_INSIDE_MULTI);
    }
    begin(call);
    Reply reply = runner.run(() -> watchKeys(session, call));
    // Until the watched version is committed, a standby may still answer with an older value.
    session.reply(reply, NearbyReads.areEnabled(session) ? txn.observedSequence() : 0);
    return RequestState.DONE;
  }

  private Reply watchKeys(Session session, Call call) {
    int epoch = CrossShardRules.epochOf(session); // first: it must not be newer than the versions
    var _ = lock(call);
    List<Bytes> keys = keys(call);
    // What has expired is deleted now: it is no change later. Only for fields that needs the value.
    KeyLocks metadata = new KeyLocks(txn.keyspace().rules());
    keys.forEach(key -> metadata.add(session.databaseIndex(), key, false));
    metadata.requireResident(txn);
    txn.requireResident(keys.stream().filter(key -> txn.type(key) == ValueType.HASH).toList());
    runner.commit();
    List<Transaction.Watched> watches =
        keys.stream().map(key -> exec.watched(session.databaseIndex(), key, epoch, txn)).toList();
    if (session.identity().isCrossShard()) {
      return Reply.bulk(CrossShardPrefix.encode(watches));
    }
    watches.forEach(each -> session.transaction().watch(each, session.member().shard()));
    return Reply.OK;
  }

  /// Executes what the client has queued, none of which needs a worker.
  RequestState exec(Session session) {
    runner.begin(session.databaseIndex(), time.nowMs());
    Reply reply = runner.runAndServe(blocking, () -> exec.execute(session, runner));
    session.transaction().close();
    return answer(session, reply);
  }

  private RequestState answer(Session session, Reply reply) {
    session.reply(reply, txn.observedSequence());
    return RequestState.DONE;
  }

  /// Begins the transaction of a single command; it holds no slot yet.
  private void begin(Call call) {
    call.spec().keys(call, positions);
    runner.begin(call.databaseIndex(), time.nowMs());
    if (CommandTraits.onlyReads(call.spec())) {
      txn.expectOnlyReads();
    }
    long bytes = (long) WORD_BYTES * call.request().count();
    for (int i = 0; i < positions.count(); i++) {
      bytes += KeyLocks.KEY_BYTES + (long) KEY_COPIES * call.request().length(positions.word(i));
    }
    txn.heap().holdBeforeKeys(bytes, positions.count());
  }

  /// Locks the call's keys and returns them; null for a single key that is locked in place.
  private @Nullable KeyLocks lock(Call call) {
    Request request = call.request();
    txn.expect(CommandTraits.frameBytes(request));
    if (positions.count() == 1 && request.heap() == null) {
      txn.lockKey(request.place(positions.word(0)), request.length(positions.word(0)));
      return null;
    }
    // The reused object would keep the keys on the heap after the request.
    KeyLocks keys = positions.count() > FEW_KEYS ? new KeyLocks(txn.keyspace().rules()) : locks;
    keys.clear(txn.keyspace().rules());
    keys.add(request, positions, call.databaseIndex(), CommandTraits.needsValues(call.spec()));
    keys.lock(txn);
    return keys;
  }

  /// The keys of the call that were locked.
  private List<Bytes> keys(Call call) {
    return IntStream.range(0, positions.count())
        .mapToObj(i -> call.request().word(positions.word(i)))
        .toList();
  }
}
