package io.trivet.server.session;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.resp.Request;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What MULTI has queued and WATCH has noted in one session.
///
/// Threads: the session's event loop; a worker while it is lent. Bounded by the session's query
/// buffer limit, which counts [#queuedBytes], and by [RetainedState], which counts [#heapBytes].
public final class Transaction {

  /// What a queued command, and each of its words, takes on the heap beside its bytes, about.
  private static final int COMMAND_BYTES = 96;

  private static final int WORD_BYTES = 8;

  /// The same of a watched key.
  private static final int WATCHED_BYTES = 180;

  /// The lists keep their capacity for the next transaction up to this length.
  private static final int KEPT_ELEMENTS = 256;

  /// A command that waits for EXEC; its words are its own.
  public record Queued(CommandSpec spec, Request request) {}

  /// A key as it was at WATCH.
  ///
  /// @param space that the database had: one frame gives its version to keys of several
  /// @param version of the key, or `Watches.ABSENT`
  /// @param sequence up to where the log had come
  /// @param epoch of the primary, if it takes part in transactions across shards; else 0
  public record Watched(
      int databaseIndex, Bytes key, int space, long version, long sequence, int epoch) {

    /// The length of [Watch#state]: space u32, version i64 and sequence u64, big-endian.
    /// Persistent: never change, never reuse.
    public static final int STATE_BYTES = Integer.BYTES + 2 * Long.BYTES;

    /// Reverses [#toWatch].
    public static Watched of(Watch watch) {
      ByteBuffer in = ByteBuffer.wrap(watch.state().array());
      return new Watched(
          watch.database(), watch.key(), in.getInt(), in.getLong(), in.getLong(), watch.epoch());
    }

    /// The same for the commit protocol.
    public Watch toWatch() {
      ByteBuffer state = ByteBuffer.allocate(STATE_BYTES);
      state.putInt(space).putLong(version).putLong(sequence);
      return new Watch(databaseIndex, key, epoch, Bytes.of(state.array()));
    }
  }

  private final Runnable whenWatchesChange;
  private List<Queued> queued = new ArrayList<>(0);
  private List<Watched> watched = new ArrayList<>(0);
  private Set<DatabaseKey> watchedNames = Set.of();
  private @Nullable Runnable endElsewhere;
  private @Nullable Runnable onReturn; // null unless it is lent
  private boolean isWatchLost;
  private int watchedShard;
  private boolean hasRemoteWatches;
  private boolean isWatchRefused;
  private volatile boolean isOpen;
  private boolean isBroken;
  private @Nullable String firstError;
  private volatile long queuedBytes;
  private volatile int queuedCount;
  private volatile long queuedWords;
  private volatile long watchedBytes;
  private volatile int watchedCount;
  private int lastSlot = KeySlot.NONE;
  private int observedCount;

  /// A transaction whose watches are not counted.
  public Transaction() {
    this(() -> {});
  }

  /// @param whenWatchesChange runs after each change of [#watchedCount]
  Transaction(Runnable whenWatchesChange) {
    this.whenWatchesChange = whenWatchesChange;
  }

  /// MULTI has been given.
  public boolean isOpen() {
    return isOpen;
  }

  public void open() {
    isOpen = true;
    lastSlot = KeySlot.NONE;
    isBroken = isWatchRefused;
  }

  /// A command could not be queued: EXEC will refuse.
  public void breakOff(String error) {
    if (isOpen && !isBroken) {
      isBroken = true;
      firstError = error;
    }
  }

  /// The error of the command that made it [#isBroken], or null.
  public @Nullable String firstError() {
    return firstError;
  }

  public boolean isBroken() {
    return isBroken;
  }

  public void queue(Queued command) {
    queued.add(command);
    long bytes = queuedBytes + command.request().wordBytes();
    queuedBytes = bytes;
    long words = queuedWords + command.request().count();
    queuedWords = words;
    queuedCount = queued.size();
  }

  public List<Queued> queued() {
    return queued;
  }

  /// Whether any queued command passes a test.
  public boolean queues(Predicate<CommandSpec> test) {
    for (Queued each : queued) {
      if (test.test(each.spec())) {
        return true;
      }
    }
    return false;
  }

  /// How many of the queued commands statistics and monitors have heard of, in any attempt of EXEC.
  public int observedCount() {
    return observedCount;
  }

  /// Changes [#observedCount()].
  public void observedCount(int count) {
    observedCount = count;
  }

  /// How many commands are queued; for any thread.
  public int queuedCount() {
    return queuedCount;
  }

  /// Bytes of their words; for any thread.
  public long queuedBytes() {
    return queuedBytes;
  }

  /// What they and the watched keys take of the heap, which for short commands is many times that;
  /// for any thread.
  public long heapBytes() {
    return watchedBytes
        + queuedBytes
        + queuedWords * WORD_BYTES
        + (long) queuedCount * COMMAND_BYTES;
  }

  /// By how much [#heapBytes] grows if a request is queued.
  static long heapBytesOfQueued(Request request) {
    return COMMAND_BYTES + request.wordBytes() + (long) WORD_BYTES * request.count();
  }

  /// The same for a WATCH, at most.
  static long heapBytesOfWatch(Request request) {
    return request.wordBytes() + (long) WATCHED_BYTES * request.count();
  }

  /// Notes a key that the member of `shard` on this node watches.
  public void watch(Watched key, int shard) {
    if (watchedShard == 0) {
      watchedShard = shard;
    }
    hasRemoteWatches |= watchedShard != shard;
    add(key);
  }

  /// Notes keys whose versions their primaries have told. Those check the epochs at EXEC.
  public void watchRemotely(List<Watched> keys) {
    hasRemoteWatches |= !keys.isEmpty();
    keys.forEach(this::add);
  }

  /// Whether keys are watched elsewhere than at the member of [#watchedShard].
  public boolean hasRemoteWatches() {
    return hasRemoteWatches;
  }

  /// Only the first WATCH of a key counts, so a client that never sends UNWATCH does not grow.
  private void add(Watched key) {
    if (watched.isEmpty()) {
      watchedNames = new HashSet<>();
    }
    if (!watchedNames.add(new DatabaseKey(key.databaseIndex(), key.key()))) {
      return;
    }
    watched.add(key);
    long bytes = watchedBytes + WATCHED_BYTES + key.key().length();
    watchedBytes = bytes;
    watchedCount = watched.size();
    whenWatchesChange.run();
  }

  /// The shard whose member on this node watches keys; 0 if none does, and without a cluster.
  public int watchedShard() {
    return watchedShard;
  }

  /// How many keys are watched here; for any thread.
  int watchedCount() {
    return watchedCount;
  }

  /// Notes the slot of a queued command, for the statistics of its EXEC.
  public void lastSlot(int slot) {
    lastSlot = slot;
  }

  /// Returns that slot once, also after [#close]; else [KeySlot#NONE].
  public int takeLastSlot() {
    int slot = lastSlot;
    lastSlot = KeySlot.NONE;
    return slot;
  }

  public List<Watched> watched() {
    return watched;
  }

  /// Another node watches keys for this session.
  ///
  /// @param end run when they need not be watched any more, once
  public void watchElsewhere(Runnable end) {
    endElsewhere = end;
  }

  /// The member that notes how watched keys were serves them no more: what comes behind the end of
  /// its tenure may get the same versions (I1).
  public void endTenure() {
    isWatchLost |= !watched.isEmpty();
  }

  /// Replaces [#endTenure] where EXEC can take the watches to the next primary (ADR 0145).
  public void detachWatches() {
    hasRemoteWatches |= !watched.isEmpty();
    isWatchLost |= watched.stream().anyMatch(each -> each.epoch() == 0);
  }

  /// The watched keys count as changed.
  public void loseWatch() {
    isWatchLost = true;
  }

  /// A WATCH was refused for its size. The client may have sent its transaction behind it, which
  /// must not run unguarded: the next one is broken from the start, unless UNWATCH comes first.
  public void refuseWatch() {
    isWatchRefused = true;
  }

  /// Nobody can tell any more whether watched keys have changed: they count as changed.
  public boolean isWatchLost() {
    return isWatchLost;
  }

  /// Whether an earlier WATCH has any bearing on the next EXEC.
  public boolean hasWatchState() {
    return !watched.isEmpty() || endElsewhere != null || isWatchLost || isWatchRefused;
  }

  public void unwatch() {
    watched = emptied(watched);
    watchedNames = Set.of();
    watchedBytes = 0;
    if (watchedCount > 0) {
      watchedCount = 0;
      whenWatchesChange.run();
    }
    watchedShard = 0;
    hasRemoteWatches = false;
    isWatchLost = false;
    isWatchRefused = false;
    Runnable end = endElsewhere;
    if (end != null) {
      endElsewhere = null;
      end.run();
    }
  }

  /// A worker executes the queue from now on, until [#takeBack].
  public void lend() {
    onReturn = () -> {};
  }

  /// The worker is done, and the transaction over.
  public void takeBack() {
    close();
    takeBackOpen();
  }

  /// The worker has executed nothing, and the transaction stays open for another attempt.
  public void takeBackOpen() {
    Runnable next = onReturn;
    onReturn = null;
    if (next != null) {
      next.run();
    }
  }

  /// The client is gone. What a worker executes is executed to its end first (I15).
  ///
  /// @param next ends what else a queued command may change in the session
  void abandon(Runnable next) {
    if (onReturn == null) {
      close();
      next.run();
    } else {
      onReturn =
          () -> {
            close();
            next.run();
          };
    }
  }

  /// Forgets everything: after EXEC, DISCARD, RESET.
  public void close() {
    queued = emptied(queued);
    unwatch();
    queuedBytes = 0;
    queuedCount = 0;
    queuedWords = 0;
    observedCount = 0;
    isOpen = false;
    isBroken = false;
    firstError = null;
  }

  private static <T> List<T> emptied(List<T> list) {
    if (list.size() > KEPT_ELEMENTS) {
      return new ArrayList<>(0);
    }
    list.clear();
    return list;
  }
}
