package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.TimeoutArg;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A blocking command that waits for one of its keys.
///
/// Exactly one of those who may end the wait wins it by [#claim]: a transaction that made a key
/// ready, the timeout, the client's disconnection, CLIENT UNBLOCK.
///
/// Threads: any, but for the timers, which are the client's loop's. A claim waits for an attempt
/// under way, which waits for no slot: so a claim that fails means that the wait is over.
public final class BlockedCall {

  /// Who is told how the wait ended; called on any thread.
  public interface Waiter {
    /// The receipt of the call.
    Receipt receipt();

    /// The settings of its client.
    Caller caller();

    /// The wait was answered by a transaction with this sequence.
    void answered(BlockedCall call, Reply reply, long sequence);

    /// The wait is to end without an answer from the keyspace.
    ///
    /// @return false if it has ended already
    boolean end(BlockedCall call, Reply reply);

    /// Whether its user may still run the call.
    boolean isPermitted(BlockedCall call);

    /// A key may be ready, but whoever saw it could not serve it: attempt again.
    void retry(BlockedCall call);

    /// Has [#retry] called at this time, in milliseconds since 1970, instead of any later one.
    void retryAt(BlockedCall call, long atMs);

    /// Whether the client tracks what the call reads, which only a transaction of its own notes.
    boolean keepsWhatItReads(BlockedCall call);
  }

  private final Waiter waiter;
  private final Call call;
  private final BlockingHandler handler;
  private final List<Bytes> keys;
  private final int databaseIndex;
  private final long deadlineNs;
  private @Nullable Future<?> timeout;
  private @Nullable Future<?> retry;

  @GuardedBy("this")
  private long retryAtMs = Long.MAX_VALUE;

  @GuardedBy("this")
  private boolean isClaimed;

  /// No deadline.
  public static final long NEVER = Long.MAX_VALUE;

  /// A call over words of its own, which nobody changes; it waits until `deadlineNs` of the
  /// monotonic clock.
  public BlockedCall(
      Waiter waiter, Call call, BlockingHandler handler, List<Bytes> keys, long deadlineNs) {
    this.waiter = waiter;
    this.call = call;
    this.handler = handler;
    this.keys = List.copyOf(keys);
    this.databaseIndex = call.databaseIndex();
    this.deadlineNs = deadlineNs;
  }

  public Waiter waiter() {
    return waiter;
  }

  public Call call() {
    return call;
  }

  public BlockingHandler handler() {
    return handler;
  }

  public List<Bytes> keys() {
    return keys;
  }

  public long deadlineNs() {
    return deadlineNs;
  }

  /// The request that waits for the rest of its time.
  public Request restAt(long nowNs) {
    return TimeoutArg.shortened(call, _ -> TimeUnit.NANOSECONDS.toMillis(deadlineNs - nowNs) + 1);
  }

  public int databaseIndex() {
    return databaseIndex;
  }

  /// Takes the right to end the wait; false if somebody else has it.
  public synchronized boolean claim() {
    boolean wasFree = !isClaimed;
    isClaimed = true;
    return wasFree;
  }

  /// Whether its wait is over.
  synchronized boolean isClaimed() {
    return isClaimed;
  }

  /// Makes an attempt unless the wait is over, and claims it if that gives an answer.
  ///
  /// @return null if there is none
  public synchronized @Nullable Reply claimBy(Supplier<@Nullable Reply> attempt) {
    Reply reply = isClaimed ? null : attempt.get();
    isClaimed |= reply != null;
    return reply;
  }

  /// Notes the task that ends the wait at its deadline.
  public void timeout(Future<?> task) {
    timeout = task;
  }

  /// After an attempt in vain: schedules the retry that it asked for, unless one comes earlier.
  public synchronized void scheduleRetry() {
    if (call.remembered() instanceof BlockingHandler.RetryAt(long atMs) && atMs < retryAtMs) {
      retryAtMs = atMs;
      waiter.retryAt(this, atMs);
    }
  }

  /// Notes the task that attempts the call again, and cancels the one before.
  public void retryTimer(@Nullable Future<?> task) {
    if (retry != null) {
      retry.cancel(false);
    }
    retry = task;
  }

  /// The wait is over: the loop would keep the task, and this call with it, until the deadline.
  void dropTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
    retryTimer(null);
  }

  /// Ends the wait from outside: CLIENT UNBLOCK.
  ///
  /// @return false if it has ended already
  public boolean end(boolean isError) {
    Reply reply = isError ? Reply.error(ErrorText.UNBLOCKED) : handler.atTimeout().apply(call);
    return waiter.end(this, reply);
  }
}
