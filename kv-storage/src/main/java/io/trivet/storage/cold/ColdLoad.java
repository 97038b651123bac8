package io.trivet.storage.cold;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// One request for cold keys on its way through a [ReadPool].
///
/// Each [#run] is one turn. While reads are fast, a turn reads key after key for [#TURN_NS]. While
/// they are slow, it reads one key and queues more turns, so the keys are read side by side. Either
/// way a long request goes to the end of the queue again and again, and holds up no other.
///
/// Threads: any of the pool's, several at once; mutable fields under this lock. Invariants: each
/// key is unread, being read, waiting for another request's read, or settled; the completion is
/// called once, when the last is settled.
final class ColdLoad implements ReadPool.Task {

  /// Guesses spare the way to a reader and back, so on a fast disk they get no further turn.
  static final long TURN_NS = 300_000;

  /// Guesses that come to more could push each other out of memory before they are used.
  private static final int GUESSED_BYTES = 256 << 10;

  private static final int MOST_QUEUED_TURNS = 64;

  /// With so many keys left, another thread is worth waking even on a fast disk.
  private static final int MANY_KEYS = 128;

  private static final int MOST_SCREENED = 256;

  /// What a page counts as: its reader does not tell.
  private static final int PAGE_BYTES = 8 << 10;

  /// No further read begins while so much is being read, judging by the largest value so far.
  private static final long MAX_READING_BYTES = 4 << 20;

  private final Source source;
  private final long maxBytes;
  private final Runnable onBegin;
  private final ColdReader.Completion completion;

  /// Null if the request needs only one key.
  private final PartialLoads.@Nullable Share share;

  private final Deque<ColdKey> unread;
  private int unsettled;
  private int queuedTurns = 1;
  private boolean hasBegun;
  private long unseenBytes;
  private long guessedBytes;
  private long loadedBytes;
  private long largestBytes;
  private int reading;
  private int waitingForMemory;
  private @Nullable StoreException failure;

  /// What all requests to one reader use.
  ///
  /// @param loadedKeys counts the keys that were looked for
  record Source(
      ReadPool pool,
      RunningReads running,
      PartialLoads partial,
      CheckpointStore store,
      StoredEntries entries,
      Residence residence,
      ReadRoom room,
      Clock clock,
      LongAdder loadedKeys) {}

  /// @param keys at least one; guesses come last
  /// @param maxBytes see [ColdReader#load(List, long, ColdReader.Completion)]
  /// @param onBegin is told once that the request has left the queue
  ColdLoad(
      Source source,
      List<ColdKey> keys,
      long maxBytes,
      Runnable onBegin,
      ColdReader.Completion completion) {
    this.source = source;
    this.maxBytes = maxBytes;
    this.onBegin = onBegin;
    this.completion = completion;
    this.unread = new ArrayDeque<>(keys);
    this.unsettled = keys.size();
    boolean needsSeveral = keys.size() > 1 && !keys.get(1).isGuess();
    this.share = needsSeveral ? source.partial.share(() -> queueTurns(1, 1)) : null;
  }

  /// Reads the keys that the store's filters rule out. That is an ordinary read, which the same
  /// filters answer: the hint alone cannot tell an absent row from an unreadable one (I35).
  @Override
  public boolean screen() {
    begin();
    List<ColdKey> others = new ArrayList<>();
    int settled = 0;
    ColdKey key;
    while (settled + others.size() < MOST_SCREENED && (key = nextKey()) != null) {
      if (key.blocks().isEmpty() && !source.store.mayHave(rowOf(key))) {
        read(key);
        settled++;
      } else {
        others.add(key);
      }
    }
    synchronized (this) {
      others.reversed().forEach(unread::addFirst);
    }
    return !settle(settled);
  }

  @Override
  public void run() {
    begin();
    ColdKey first = firstKeyOfTurn();
    if (first == null) {
      return;
    }
    boolean isSlow = source.pool.isSlow();
    long beganNs = source.clock.monotonicNs();
    queueTurns(isSlow ? MOST_QUEUED_TURNS : 1, isSlow ? 1 : MANY_KEYS);
    int settled = readOnce(first, true);
    if (!isSlow) {
      ColdKey key;
      while (source.clock.monotonicNs() - beganNs < TURN_NS && (key = nextKey()) != null) {
        settled += readOnce(key, false);
      }
      settled += dropGuesses();
    }
    if (!settle(settled)) {
      queueTurns(1, 1);
    }
  }

  private synchronized void begin() {
    if (!hasBegun) {
      hasBegun = true;
      onBegin.run();
    }
  }

  private synchronized @Nullable ColdKey firstKeyOfTurn() {
    queuedTurns--;
    return nextKey();
  }

  private synchronized @Nullable ColdKey nextKey() {
    return isWaiting() ? null : unread.poll();
  }

  /// Whoever ends the wait queues the next turn.
  private boolean isWaiting() {
    return waitingForMemory > 0
        || reading * largestBytes >= MAX_READING_BYTES
        || (share != null && share.isWaiting());
  }

  /// Has up to `most` turns queued, one for each unread key, if at least `leastKeys` are unread.
  private void queueTurns(int most, int leastKeys) {
    int count;
    synchronized (this) {
      count = Math.min(most, unread.size()) - queuedTurns;
      if (count <= 0 || unread.size() < leastKeys || isWaiting()) {
        return;
      }
      queuedTurns += count;
    }
    if (!source.pool.submit(this, count)) {
      synchronized (this) {
        queuedTurns -= count;
      }
      fail(closing());
      var _ = settle(0);
    }
  }

  /// Reads a key unless another request is reading it: then the key gets a turn after that read,
  /// and memory most likely has it. Returns how many keys are settled, 1 or 0.
  private int readOnce(ColdKey key, boolean isTimed) {
    ColdKey name = key.isGuess() ? null : key.timeless();
    if (name != null && !source.running.tryBegin(name, () -> readAgain(key))) {
      return 0;
    }
    boolean isRead = isTimed ? source.pool.timed(() -> tryRead(key)) : tryRead(key);
    if (name != null) {
      source.running.end(name);
    }
    if (!isRead) {
      readAgain(key);
    }
    return isRead ? 1 : 0;
  }

  /// Returns false if the key has to wait for other requests ([PartialLoads]).
  private boolean tryRead(ColdKey key) {
    if (share == null || key.isGuess()) {
      read(key);
      return true;
    }
    if (!share.mayRead(false)) {
      return false;
    }
    PartialLoads.GatedRoom room = new PartialLoads.GatedRoom(share, source.room);
    StoreException thrown = load(key, new StoredEntries(source.store, source.residence, room));
    if (thrown != null && !room.hasRefused()) {
      fail(thrown);
    }
    return !room.hasRefused();
  }

  private void readAgain(ColdKey key) {
    synchronized (this) {
      unread.addFirst(key);
    }
    queueTurns(1, 1);
  }

  private void read(ColdKey key) {
    StoreException thrown = load(key, source.entries);
    if (thrown != null && key.isGuess()) {
      count(key, GUESSED_BYTES); // who needs the key has it read again, and hears why it fails
    } else if (thrown != null) {
      fail(thrown);
    }
  }

  /// Returns why the key could not be loaded, or null.
  private @Nullable StoreException load(ColdKey key, StoredEntries entries) {
    if (source.pool.isClosed()) {
      return closing();
    }
    if (!isWanted(key)) {
      return null;
    }
    source.loadedKeys.increment();
    addReading(1);
    try {
      if (!key.isGuess()) {
        awaitMemory();
      }
      if (key.blocks().isEmpty()) {
        count(key, entries.loadEntry(key, source.clock.wallMs()));
      } else {
        entries.load(List.of(key), source.clock.wallMs());
        count(key, (long) PAGE_BYTES * key.blocks().size());
      }
      return null;
    } catch (StoreException e) {
      return e;
    } finally {
      addReading(-1);
    }
  }

  private synchronized void addReading(int count) {
    reading += count;
  }

  private synchronized boolean isWanted(ColdKey key) {
    return failure == null && (!key.isGuess() || guessedBytes < GUESSED_BYTES);
  }

  /// Lets eviction catch up after each megabyte. No other turn begins a read meanwhile.
  private void awaitMemory() throws StoreException {
    boolean isBulk;
    synchronized (this) {
      if (loadedBytes - largestBytes > maxBytes) {
        throw new StoreException(
            "keys exceed the limit of their load", MemoryFullException.overLimit(loadedBytes));
      }
      if (unseenBytes < ReadRoom.Part.BYTES_AT_ONCE) {
        return;
      }
      unseenBytes = 0;
      waitingForMemory++;
      isBulk = loadedBytes >= ReadRoom.Part.BYTES_AT_ONCE;
    }
    try {
      if (isBulk) {
        source.room.continueBulkLoad();
      } else {
        source.room.goOn();
      }
    } finally {
      synchronized (this) {
        waitingForMemory--;
      }
    }
  }

  private synchronized void count(ColdKey key, long bytes) {
    if (key.isGuess()) {
      guessedBytes += bytes;
    } else if (share != null) {
      unseenBytes += bytes;
      if (key.blocks().isEmpty()) { // pages have their own limit
        loadedBytes += bytes;
        largestBytes = Math.max(largestBytes, bytes);
      }
      share.add(bytes);
    }
  }

  private synchronized void fail(StoreException cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /// Gives up the unread keys if only guesses are left; returns how many.
  private synchronized int dropGuesses() {
    return unread.isEmpty() || !unread.getFirst().isGuess() ? 0 : dropUnread();
  }

  private synchronized int dropUnread() {
    int count = unread.size();
    unread.clear();
    return count;
  }

  /// Counts keys as settled, and after a failure all unread ones too. Returns whether this call has
  /// completed the request.
  private boolean settle(int keys) {
    StoreException outcome;
    synchronized (this) {
      int settled = keys + (failure == null ? 0 : dropUnread());
      unsettled -= settled;
      if (settled == 0 || unsettled > 0) {
        return false;
      }
      outcome = failure;
    }
    if (share != null) {
      share.end();
    }
    completion.done(outcome);
    return true;
  }

  private byte[] rowOf(ColdKey key) {
    long order = source.residence.order(key.key());
    return new StoreKey().entry(key.space(), key.slot(), order, key.key().array()).copy();
  }

  static StoreException closing() {
    return new StoreException("storage is closing", null);
  }
}
