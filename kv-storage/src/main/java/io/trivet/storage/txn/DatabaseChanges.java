package io.trivet.storage.txn;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.DroppedSlots;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.LinkScopes;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.table.Databases;
import io.trivet.storage.table.Space;
import org.jspecify.annotations.Nullable;

/// Which data each numbered database has, and of which slots, changed within a transaction that
/// holds all slots.
///
/// Threads: the transaction's.
public final class DatabaseChanges {

  private final KeyspaceTxn txn;
  private final Keyspace keyspace;
  private boolean isChanged;
  private boolean isFlushed;
  private @Nullable SlotSpan keptSlots;
  private @Nullable PlacementRules newRules;

  DatabaseChanges(KeyspaceTxn txn) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
  }

  /// Empties a numbered database at once: it gets a new space (I13), unless it is empty. Then the
  /// answer waits for whatever has emptied it (I21).
  public void flush(int database) {
    txn.reserved.requireShard(LockMode.EXCLUSIVE);
    LinkScopes links = restrictingLinks();
    if (links != null) {
      txn.keepUndo(); // FLUSHALL may be refused at a later database
      links.requireFlushable(database);
    }
    isFlushed = true;
    if (keyspace.size(database) > 0) {
      assign(database, keyspace.databases().fresh());
    } else {
      txn.observeAll();
    }
  }

  /// Empties all databases, also those that the configuration leaves out: the copy of a member that
  /// has them would still have their keys.
  public void flushAll() {
    for (int database = 0; database < keyspace.databases().length(); database++) {
      flush(database);
    }
  }

  /// Gives the numbered databases of which the log has said nothing their first space: all in a new
  /// log, later those that are new in the configuration.
  public void placeNew() {
    Databases databases = keyspace.databases();
    boolean isBlank = databases.isBlank();
    for (int database = 0; database < databases.count(); database++) {
      if (isBlank) {
        assign(database, databases.known(database));
      } else if (!databases.isPlaced(database)) {
        assign(database, databases.fresh());
      }
    }
  }

  /// Exchanges the content of two numbered databases.
  public void swap(int one, int other) {
    txn.reserved.requireShard(LockMode.EXCLUSIVE);
    LinkScopes links = restrictingLinks();
    if (links != null) {
      links.requireSwappable(one, other, txn.reserved.isInStep());
    }
    isFlushed = true;
    Space first = keyspace.databases().space(one);
    assign(one, keyspace.databases().space(other));
    assign(other, first);
  }

  /// Drops the keys of all other slots at the commit. The transaction changes nothing else.
  ///
  /// @param slots among those that are kept so far
  public void keepSlots(SlotSpan slots, @Nullable ShardSplit split) {
    requireAllWritable();
    txn.effects().keepSlots(slots, split);
    keepReplayed(slots);
  }

  /// Drops slots as a logged frame says.
  void keepReplayed(SlotSpan slots) {
    keptSlots = slots;
  }

  /// Changes the placement rules at the commit. This is the transaction's first change, and it
  /// changes no key of a database. No existing key may get another slot.
  public void setRules(PlacementRules rules) {
    requireAllWritable();
    txn.effects().setRules(rules.toString());
    newRules = rules;
  }

  /// Changes them as a logged frame says.
  void setReplayedRules(EffectRecord.SetRules effect) {
    newRules = rulesOf(effect);
  }

  /// @throws CorruptEffectException if the effect has no valid rules
  static PlacementRules rulesOf(EffectRecord.SetRules effect) {
    try {
      return PlacementRules.parse(effect.text().toString());
    } catch (IllegalArgumentException e) {
      throw new CorruptEffectException("effect with invalid placement rules: " + e.getMessage());
    }
  }

  private @Nullable LinkScopes restrictingLinks() {
    return txn.isApplyingDraft || txn.isReadOnly() ? null : keyspace.linkScopes();
  }

  private void requireAllWritable() {
    txn.requireWritable();
    if (!txn.holdsAll()) {
      throw new IllegalStateException("spaces change under all slot locks only");
    }
  }

  void assign(int database, Space space) {
    requireAllWritable();
    Databases databases = keyspace.databases();
    Space former = databases.space(database);
    txn.effects().assignSpace(space.id(), database);
    if (txn.undoLog().isKept()) {
      txn.undoLog().add(new FormerSpace(database, former, space));
    }
    assignReplayed(database, space);
  }

  /// Changes the space of a database as a logged frame says.
  void assignReplayed(int database, Space space) {
    keyspace.databases().assign(database, space);
    isChanged = true;
  }

  /// The transaction was committed with this sequence.
  void stamp(long sequence) {
    if (isChanged) {
      keyspace.databases().version(sequence);
    }
    if (newRules != null && sequence != 0) { // else it was rolled back
      keyspace.ruleHistory().apply(sequence, newRules);
    }
    if (keptSlots != null) {
      keyspace.droppedSlots().apply(new DroppedSlots.Trim(sequence, keptSlots));
    }
  }

  boolean isChanged() {
    return isChanged;
  }

  /// Tracking clients are told of a flush at the commit.
  void noteFlush() {
    isFlushed = true;
  }

  /// Whether a database was to be flushed or exchanged, even an empty one.
  boolean isFlushed() {
    return isFlushed;
  }

  void forget() {
    isChanged = false;
    isFlushed = false;
    keptSlots = null;
    newRules = null;
  }

  /// The space that a database had. The one that it got is forgotten if nobody else has it: the log
  /// does not know its number, so another primary may give it away.
  private final class FormerSpace implements UndoLog.Step {

    private final int database;
    private final Space former;
    private final Space given;
    private boolean isUndone;

    FormerSpace(int database, Space former, Space given) {
      this.database = database;
      this.former = former;
      this.given = given;
    }

    @Override
    public void undo() {
      keyspace.databases().restore(database, former);
      keyspace.databases().version(0); // it was not changed
      isChanged = false;
      isUndone = true;
    }

    @Override
    public void forget() {
      if (isUndone && given.database() == Space.NONE) {
        keyspace.forget(given);
      }
    }
  }
}
