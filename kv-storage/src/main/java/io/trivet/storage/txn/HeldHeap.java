package io.trivet.storage.txn;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// All that one transaction holds of the heap until it ends (I36). That is charged to the node's
/// [RequestBudget]. Beyond a quarter of the heap, there must also be room among the large
/// collections; with that room, a transaction that runs alone may exceed the budget.
///
/// It counts the request and its keys, an entry for each key that was met, the copies of packed
/// collections, the undo with what was replaced, and by how much collections have grown. It looks
/// at the sum wherever that grows, as long as a refusal leaves no trace: before the first change,
/// and all the time where an undo covers all. Neither a replay nor a draft that is being applied is
/// refused.
///
/// Threads: the transaction's.
public final class HeldHeap {

  /// An [Entry] with its places in the [EntrySet], about.
  public static final int ENTRY_BYTES = 100;

  /// The packed collections of so many keys stay from one command to the next.
  private static final int FEW_KEYS = 64;

  /// The budget is charged in so many units, rounded down. Each thread thus has one unit that no
  /// other request can take away.
  private static final int BUDGET_UNITS = 128;

  private final KeyspaceTxn txn;
  private final Keyspace keyspace;
  private final EntrySet entries;
  private final FrameDraft frame;
  private final EntryChanges changes;
  private final CollectionGrowth growth;

  /// What the command under way has met, in a transaction of several.
  private List<Entry> met = new ArrayList<>(0);

  private boolean hasSeveralCommands;
  private boolean servesOthers;

  private RequestBudget.@Nullable Account account;
  private long budgetBytes;
  private long unitBytes = Long.MAX_VALUE;
  private long chargedBytes;

  /// Of replies and scripts, which outlast the commits within a request.
  private long meteredBytes;

  /// Of what stays until the end, and no key has.
  private long keptBytes;

  /// Of the packed collections that the command under way has copied.
  private long packedBytes;

  /// By how much the changes have made collections grow, or shrink.
  private long grownBytes;

  /// The same of their pages, which the keyspace counts at once.
  private long grownPageBytes;

  private long paddedBytes;

  /// @param entries those of the transaction
  HeldHeap(KeyspaceTxn txn, EntrySet entries, FrameDraft frame, EntryChanges changes) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.entries = entries;
    this.frame = frame;
    this.changes = changes;
    this.growth = new CollectionGrowth(txn);
  }

  /// Charges this and all later transactions to a budget, always the same; returns their account.
  public RequestBudget.Account chargeTo(RequestBudget budget) {
    if (account == null) {
      account = budget.newAccount();
    }
    budgetBytes = budget.limitBytes();
    unitBytes = Math.max(1, budgetBytes / BUDGET_UNITS);
    return account;
  }

  /// The request's replies and scripts take so many bytes in all, until [#endRequest].
  ///
  /// @throws NoRoomException if there is no room for them
  public void holdMetered(long bytes) {
    meteredBytes = bytes;
    requireRoom(0);
  }

  /// The request has ended, and so has its last transaction.
  public void endRequest() {
    meteredBytes = 0;
    discharge();
  }

  /// The limit on what the transaction adds to a single collection.
  public CollectionGrowth growth() {
    return growth;
  }

  /// The owner of the transaction keeps so many bytes more until it ends, or is about to.
  ///
  /// @throws NoRoomException if there is no room for them
  public void hold(long bytes) {
    keptBytes += bytes;
    requireRoom(0);
  }

  /// Like [#hold], before so many keys are met. A refusal at the last key would come after the heap
  /// has filled.
  ///
  /// @throws NoRoomException if there is no room for them
  public void holdBeforeKeys(long bytes, int keys) {
    long allBytes = bytes + (long) ENTRY_BYTES * keys;
    if (keys > FEW_KEYS && account != null && !fitsAlone(allBytes)) {
      throw NoRoomException.ofBudget(RequestBudget.Verdict.TOO_LARGE, allBytes);
    }
    keptBytes += bytes;
    requireRoom((long) ENTRY_BYTES * keys);
  }

  /// One of several commands begins. No editor of those before is used any more: what they have
  /// made takes its room now, and their copies of packed collections go.
  ///
  /// @throws NoRoomException if those before have taken too much
  public void nextCommand() {
    boolean areMany = entries.size() > FEW_KEYS;
    for (Entry entry : met) {
      changes.settleUnlessEmptied(entry);
      if (areMany) {
        entry.releasePacked();
      }
    }
    met.clear();
    hasSeveralCommands = true;
    packedBytes = 0;
    requireRoom(0);
  }

  /// A key is about to be met for the first time.
  ///
  /// @throws NoRoomException if it is one too many
  void addsEntry() {
    requireRoom(ENTRY_BYTES);
  }

  /// A key has been looked up.
  void met(Entry entry) {
    if (hasSeveralCommands && (met.isEmpty() || !met.getLast().equals(entry))) {
      met.add(entry);
    }
  }

  /// The entry of the last lookup has left the transaction.
  void forget(Entry entry) {
    if (!met.isEmpty() && met.getLast().equals(entry)) {
      met.removeLast();
    }
  }

  /// The collection of a key is about to be used, for which a packed one is copied.
  ///
  /// @throws NoRoomException if it is one too many
  void uses(Entry entry) {
    if (entry.isLive() && !entry.hasLoadedValue() && !entry.kind().isString()) {
      packedBytes += entry.valueLength();
      requireRoom(0);
    }
  }

  /// The undo holds so many bytes more. The change that they belong to is under way, so only the
  /// next one can be refused.
  void addUndo(long bytes) {
    keptBytes += bytes;
  }

  /// A collection has grown, or shrunk. A lasting transaction reads on as long as there is room,
  /// and what it removes makes none: its undo holds that, and a replay needs all that it has
  /// changed at one time.
  void grow(long bytes) {
    long counted = Math.max(0, grownBytes);
    grownBytes += bytes;
    keyspace.addHeapBytes(txn.isLasting() ? Math.max(0, grownBytes) - counted : bytes);
  }

  /// A string has been padded with so many zeros.
  void pad(long bytes) {
    paddedBytes += bytes;
  }

  /// By how much strings have grown beyond what the effects contain, as through SETBIT.
  public long paddedBytes() {
    return paddedBytes;
  }

  /// The pages of a collection have grown, or shrunk.
  void growPages(long bytes) {
    grownPageBytes += bytes;
  }

  /// Makes sure that there is room for all that is held, and for so many bytes more.
  ///
  /// @throws NoRoomException if there is none; it names what all of it needs beyond the spare
  void requireRoom(long bytes) {
    long own = keptBytes + packedBytes + (long) ENTRY_BYTES * entries.size() + bytes;
    long beyond = own + grownBytes + Math.max(0, grownPageBytes) - keyspace.spareHeapBytes();
    if (beyond > 0 && mayRefuse()) {
      long counted = grownBytes - uncountedBytes() + Math.max(0, grownPageBytes);
      if (!keyspace.hasRoom(beyond - counted, true)) {
        throw NoRoomException.ofTransaction(beyond);
      }
    }
    if (own + meteredBytes - chargedBytes >= unitBytes) {
      charge(own + meteredBytes);
    }
  }

  private void charge(long bytes) {
    RequestBudget.Account own = Objects.requireNonNull(account);
    long counted = Math.min(bytes, budgetBytes);
    if (mayRefuse()) {
      RequestBudget.Verdict verdict =
          fitsAlone(bytes) ? own.tryHold(counted) : RequestBudget.Verdict.TOO_LARGE;
      if (verdict != RequestBudget.Verdict.GRANTED) {
        throw NoRoomException.ofBudget(verdict, bytes);
      }
    } else {
      own.hold(counted);
    }
    chargedBytes = bytes;
  }

  private boolean fitsAlone(long bytes) {
    return bytes <= budgetBytes || keyspace.hasRoom(bytes - budgetBytes / 2, true);
  }

  private void discharge() {
    if (chargedBytes > meteredBytes) {
      chargedBytes = meteredBytes;
      Objects.requireNonNull(account).hold(Math.min(chargedBytes, budgetBytes));
    }
  }

  private boolean mayRefuse() {
    return !txn.isReplay()
        && !txn.isApplyingDraft
        && !servesOthers
        && (txn.undoLog().coversAll() || frame.ownBytes() == 0);
  }

  /// The part of `grownBytes` that the keyspace does not know of yet; never positive.
  private long uncountedBytes() {
    return txn.isLasting() ? Math.min(0, grownBytes) : 0;
  }

  /// What follows is done for other clients, who are answered whatever it takes.
  void serveOthers() {
    servesOthers = true;
    growth.beginCommand(0);
  }

  boolean servesOthers() {
    return servesOthers;
  }

  /// The transaction has ended, or never got its slots: what it has removed is free.
  void forget() {
    if (grownBytes < 0 && txn.isLasting()) {
      keyspace.addHeapBytes(grownBytes);
    }
    if (entries.size() > FEW_KEYS || met.size() > FEW_KEYS) {
      met = new ArrayList<>(0);
    }
    met.clear();
    hasSeveralCommands = false;
    servesOthers = false;
    growth.forget();
    discharge();
    keptBytes = 0;
    packedBytes = 0;
    grownBytes = 0;
    grownPageBytes = 0;
    paddedBytes = 0;
  }
}
