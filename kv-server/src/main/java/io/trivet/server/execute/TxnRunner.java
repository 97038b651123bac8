package io.trivet.server.execute;

import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.txn.OwnedTxn;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins, runs and ends the transactions of one thread. Nothing else on the request path commits
/// or unlocks (ADR 0087).
///
/// Use: [#begin], then one of the `run` methods, whose work locks the slots that it needs. When
/// that returns or throws, the transaction has ended and holds no lock. [Abort] says what an
/// exception means for the request.
///
/// Threads: one, an event loop or a worker.
public final class TxnRunner {
  private final ExecutionServices services;
  private final OwnedTxn txn;
  private final RequestBudget.Account account;
  private final LongConsumer metered;
  private RequestMeter meter = RequestMeter.current();
  private int changedBytes;

  public TxnRunner(ExecutionServices services, OwnedTxn txn) {
    this.services = services;
    this.txn = txn;
    this.account = txn.heap().chargeTo(services.requestBudget());
    this.metered = txn.heap()::holdMetered;
    txn.readTimeAfterWaits(services.clock());
  }

  /// What its transactions are charged to.
  public RequestBudget.Account account() {
    return account;
  }

  public OwnedTxn txn() {
    return txn;
  }

  /// Begins a transaction, which changes nothing on a node that must not: not even a key whose time
  /// has come (I30).
  public void begin(int database, long nowMs) {
    txn.begin(database, nowMs);
    if (!services.mayWrite().getAsBoolean()) {
      txn.readOnly();
    }
  }

  /// Begins a transaction that may write even while commands may not: a primary finishes a prepared
  /// transaction also without its lease, or with too few copies (T10).
  public void beginWritable(long nowMs) {
    txn.begin(0, nowMs);
  }

  /// Runs work that serves no blocked clients.
  public <R extends @Nullable Object> R run(Supplier<R> work) {
    beginRequest();
    try {
      return work.get();
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      release();
      endRequest();
    }
  }

  /// Runs work on an event loop, and serves the clients that are blocked on the keys it has
  /// changed, in the same frame.
  public <R extends @Nullable Object> R runAndServe(BlockedClients blocked, Supplier<R> work) {
    return this.<Supplier<R>, BlockedClients, R>runAndServe(
        blocked, (each, _) -> each.get(), work, blocked);
  }

  /// The same with arguments, which spare a plain command the allocation of a lambda.
  public <A, B, R extends @Nullable Object> R runAndServe(
      BlockedClients blocked, BiFunction<A, B, R> work, A first, B second) {
    beginRequest();
    try {
      R result = work.apply(first, second);
      blocked.serve(txn);
      changedBytes = txn.changedBytes();
      return result;
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      long sequence = release();
      endRequest();
      blocked.answer(sequence);
    }
  }

  private void beginRequest() {
    meter = meter.orCurrent();
    meter.begin(metered);
  }

  private void endRequest() {
    meter.end();
    txn.heap().endRequest();
  }

  /// Locks a slot and runs a native handler. It has a call site of its own, so that the compiler
  /// can inline GET and SET.
  public boolean runInPlace(Session session, NativeHandler handler, Request request, int slot) {
    txn.lock(slot);
    try {
      return CommandExecutor.executeInPlace(txn, session, handler, request, slot);
    } catch (RuntimeException | Error e) {
      txn.breakOff(e);
      throw e;
    } finally {
      release();
    }
  }

  /// Bytes of the effects of the last [#runAndServe] that returned.
  public int changedBytes() {
    return changedBytes;
  }

  /// Commits what the work has done so far, and keeps the slots; returns the sequence, or 0.
  public long commit() {
    return txn.commit();
  }

  /// Commits, and releases the slots. Work that has only read may call it and then lock others.
  public long release() {
    long sequence = commit();
    txn.unlock();
    return sequence;
  }
}
