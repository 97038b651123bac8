package io.trivet.server.crossshard.protocol;

import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestBudget.Verdict;

/// Charges the requests that a node coordinates to its [RequestBudget], and has the large ones wait
/// their turn (ADR 0105).
///
/// A request keeps its arguments while it waits for room for its results, so one queue for both
/// could deadlock.
///
/// Threads: any; a lease is used by one at a time.
public final class RequestMemory {
  /// Messages up to this size are not counted while they wait.
  public static final long SMALL_BYTES = 16 << 10;

  private static final int WINDOWS_PER_BUDGET = 8;

  private final RequestBudget budget;
  private final long windowBytes;
  private final AdmissionQueue argumentQueue;
  private final AdmissionQueue resultQueue;

  public RequestMemory(RequestBudget budget) {
    this.budget = budget;
    this.windowBytes = budget.limitBytes() / WINDOWS_PER_BUDGET;
    this.argumentQueue = new AdmissionQueue(windowBytes);
    this.resultQueue = new AdmissionQueue(windowBytes);
  }

  /// With a budget of its own.
  public RequestMemory(long limitBytes) {
    this(new RequestBudget(limitBytes));
  }

  public RequestBudget budget() {
    return budget;
  }

  /// A lease that holds nothing yet.
  public Lease lease() {
    return new Lease();
  }

  /// What one request holds at its home.
  public final class Lease {
    /// Between attempts the request keeps its arguments, but not what it has derived from them.
    private static final int IDLE_DIVISOR = 3;

    private final RequestBudget.Account account = budget.newAccount();
    private final AdmissionQueue.Ticket arguments = argumentQueue.ticket();
    private final AdmissionQueue.Ticket results = resultQueue.ticket();
    private long argumentBytes;

    private Lease() {}

    /// A lease of the same node that holds nothing yet.
    public Lease another() {
      return lease();
    }

    /// Admits a request whose arguments, parsed and planned, take so many bytes, if it is its turn.
    public boolean tryAdmit(long bytes) {
      boolean isAdmitted = arguments.tryHold(bytes);
      if (isAdmitted) {
        argumentBytes = bytes;
      }
      return isAdmitted;
    }

    /// The same out of turn, for a request that is already on the heap.
    public void admit(long bytes) {
      arguments.hold(bytes);
      argumentBytes = bytes;
    }

    /// Queues until [#tryAdmit] succeeds.
    ///
    /// @param ready runs on any thread, possibly within this call; it must not block
    public void awaitAdmission(long bytes, Runnable ready) {
      arguments.await(bytes, ready);
    }

    /// Gives up all that it holds or waits for. A blocking command also does so before it sleeps,
    /// and counts against its client's limit until its next attempt.
    public void release() {
      account.hold(0);
      results.release();
      arguments.release();
    }

    /// The branches of this attempt on this node count as parts of the same request.
    void beginAttempt(AttemptId id) {
      account.belongTo(id);
    }

    /// Charges the arguments, and so many bytes of the current attempt.
    Verdict tryHold(long attemptBytes) {
      return account.tryHold(argumentBytes + attemptBytes);
    }

    void endAttempt() {
      account.hold(argumentBytes / IDLE_DIVISOR);
    }

    /// Whether it is the turn of an attempt with results of this size.
    public boolean hasTurn(long resultBytes) {
      return results.tryHold(resultBytes);
    }

    /// Queues for that turn, like [#awaitAdmission].
    void awaitTurn(long resultBytes, Runnable ready) {
      results.await(resultBytes, ready);
    }

    /// The size from which a turn excludes all others.
    long windowBytes() {
      return windowBytes;
    }
  }
}
