package io.trivet.server.execute;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.OwnedTxn;
import java.util.concurrent.TimeUnit;

/// For how long the scripts of one attempt may run, and how much they may have it keep.
///
/// Threads: the attempt's.
public final class ScriptLimits {

  /// For which an event loop is lent to them. What takes longer is done twice.
  private static final long BRIEF_NS = TimeUnit.MILLISECONDS.toNanos(5);

  /// The same in looks, which are counted also where time stands still.
  private static final int BRIEF_LOOKS = 5_000;

  /// For which they may hold up a standby's replay, a change of role, or the end of the server.
  private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

  /// What an argument of a write takes in the frame besides its bytes, about.
  private static final int WORD_BYTES = 16;

  /// An overdraft grows in steps of at least this size, so small scripts have none.
  private static final int OVERDRAFT_STEP_BYTES = 128 << 10;

  /// What a new key takes besides its name and value, at most.
  private static final int KEY_BYTES = 128;

  private final ExecutionServices services;
  private final Session session;
  private final OwnedTxn txn;
  private final boolean isBrief;
  private long startedNs;
  private long looks;
  private int keyCount;
  private long lastReadBytes;
  private long overdraftBytes;
  private long keyspaceBytesBefore;

  public ScriptLimits(ExecutionServices services, Session session, OwnedTxn txn, boolean isBrief) {
    this.services = services;
    this.session = session;
    this.txn = txn;
    this.isBrief = isBrief;
  }

  /// Looks at the time, which counts from the first look.
  ///
  /// @return now, on the monotonic clock
  /// @throws RollbackException if it is up
  long checkTime() {
    long nowNs = services.clock().monotonicNs();
    if (looks++ == 0) {
      startedNs = nowNs;
    }
    if (isBrief && (nowNs - startedNs > BRIEF_NS || looks > BRIEF_LOOKS)) {
      throw RollbackException.forWorker();
    }
    if (nowNs - startedNs > GRACE_NS && isInTheWay()) {
      throw RollbackException.withError(ErrorText.SCRIPT_IN_THE_WAY);
    }
    return nowNs;
  }

  /// Makes the transaction lasting. It gives up between two reads of pages when it is in the way.
  public void beginLasting() {
    long beganNs = services.clock().monotonicNs();
    txn.lasting();
    ColdPages.checkBeforeReads(
        txn,
        () -> {
          if (services.clock().monotonicNs() - beganNs > GRACE_NS && isInTheWay()) {
            throw RollbackException.withError(ErrorText.LONG_READ_IN_THE_WAY);
          }
        });
  }

  private boolean isInTheWay() {
    ServingState state = session.server().group().serving();
    return services.workers().isAwaited()
        || !(state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies);
  }

  /// Charges a command that is about to be executed. Until the commit, the transaction keeps the
  /// arguments of a write, and the name of each key that it has not seen before.
  ///
  /// @throws NoRoomException if it is one too many (I36)
  /// @throws RollbackException if the scripts have added more than a cache allows (ADR 0129)
  void count(CommandSpec spec, Request request) {
    deferEviction();
    long bytes = txn.keyCount() > keyCount ? lastReadBytes : 0;
    keyCount = txn.keyCount();
    boolean writes = spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.MAY_REPLICATE);
    lastReadBytes = writes ? 0 : request.wordBytes();
    txn.heap()
        .hold(bytes + (writes ? request.wordBytes() + (long) WORD_BYTES * request.count() : 0));
  }

  /// A cache evicts for a script only after it has succeeded (ADR 0129). The estimate is generous,
  /// and includes the room that the script needs for its arguments.
  private void deferEviction() {
    long writtenBytes = txn.changedBytes() + txn.heap().paddedBytes();
    long bytes = 2 * writtenBytes + KEY_BYTES * Math.min(txn.keyCount(), writtenBytes);
    if (bytes - overdraftBytes < OVERDRAFT_STEP_BYTES || !services.memoryRoom().evictsAnyKey()) {
      return;
    }
    StorageFacts storage = session.server().storage();
    if (overdraftBytes == 0) {
      keyspaceBytesBefore = storage.keyspaceBytes();
    }
    services.memoryRoom().overdraw(bytes - overdraftBytes);
    overdraftBytes = bytes;
    long addedBytes = Math.min(bytes, storage.keyspaceBytes() - keyspaceBytesBefore);
    if (addedBytes - txn.keyspace().spareHeapBytes() > storage.keyspaceLimitBytes()
        || addedBytes > storage.machineLimitBytes()) {
      throw RollbackException.withError(ErrorText.OVER_MEMORY_LIMIT);
    }
  }

  /// The attempt has succeeded or was rolled back.
  void end() {
    if (overdraftBytes > 0) {
      services.memoryRoom().overdraw(-overdraftBytes);
      overdraftBytes = 0;
    }
  }
}
