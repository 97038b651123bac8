package io.trivet.storage.txn;

import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.event.KeyEventClass;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.event.KeyEventListener.Raised;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The events of one transaction. They are taken back with its changes, and told when it ends.
///
/// `new` and `del` are not left to each command: they follow from whether the key is there, and
/// whether it was by the events so far ([Entry#isAnnounced]). Likewise `overwritten`,
/// `type_changed` and the fields of a hash event follow from the changes before the event.
///
/// Threads: the transaction's.
final class RaisedEvents {

  /// With more than that, all events of the transaction are lost, and the listener is told (I36).
  private static final long MOST_BYTES = 32 << 20;

  /// What an event takes of the heap besides its key, about.
  private static final int EVENT_BYTES = 64;

  /// The events of commands that replace a whole value; `overwritten` precedes them.
  private static final Set<KeyEvent> STORES =
      EnumSet.of(
          KeyEvent.SET,
          KeyEvent.SORTSTORE,
          KeyEvent.SINTERSTORE,
          KeyEvent.SUNIONSTORE,
          KeyEvent.SDIFFSTORE,
          KeyEvent.ZUNIONSTORE,
          KeyEvent.ZINTERSTORE,
          KeyEvent.ZDIFFSTORE,
          KeyEvent.ZRANGESTORE,
          KeyEvent.GEORADIUSSTORE,
          KeyEvent.GEOSEARCHSTORE);

  /// The events of commands that replace a whole key; `overwritten` follows them.
  private static final Set<KeyEvent> TRANSFERS =
      EnumSet.of(KeyEvent.RENAME_TO, KeyEvent.COPY_TO, KeyEvent.RESTORE);

  private final Keyspace keyspace;
  private final UndoLog undoLog;
  private final List<Raised> events = new ArrayList<>(0);
  private final UndoLog.Step takeBackLast = events::removeLast;
  private final List<Bytes> changedFields = new ArrayList<>(0);
  private long bytes;
  private boolean hasOverwritten;
  private boolean hasChangedType;

  RaisedEvents(Keyspace keyspace, UndoLog undoLog) {
    this.keyspace = keyspace;
    this.undoLog = undoLog;
  }

  /// False while nobody has asked for events, which is all that they cost then.
  boolean areWanted() {
    return keyspace.eventClasses() != 0;
  }

  /// Notes that a key is about to get a whole new value, for the event that the command raises.
  void replacing(Entry entry, @Nullable ValueType newType) {
    hasOverwritten = areWanted() && entry.isLive();
    hasChangedType = hasOverwritten && entry.kind().type() != newType;
  }

  /// An editor begins to change a hash.
  void beginFields() {
    if (!changedFields.isEmpty()) {
      changedFields.clear();
    }
  }

  /// Whether the events of a hash list the changed fields.
  boolean namesFields() {
    return isWanted(KeyEventClass.FIELDS) && isWanted(KeyEventClass.HASH);
  }

  /// Notes a field for the next event of its hash. It counts as an event, as it may become one.
  void changingField(Entry entry, Bytes field) {
    if (namesFields()) {
      bytes += (long) EVENT_BYTES + entry.keyLength() + field.length();
      if (bytes <= MOST_BYTES) {
        changedFields.add(field);
      }
    }
  }

  /// Raises an event of a key that has been changed, with the `new` before it or the `del` behind.
  void raise(KeyEvent event, Entry entry) {
    boolean wasThere = entry.isAnnounced();
    boolean isThere = entry.hasPendingValue() ? !entry.isEmptied() : entry.isLive();
    entry.announced(isThere);
    if (isThere) {
      if (!wasThere && event != KeyEvent.NEW) {
        add(KeyEvent.NEW, entry);
      }
      if (STORES.contains(event)) {
        addOverwrite(entry);
      }
      add(event, entry);
      if (TRANSFERS.contains(event)) {
        addOverwrite(entry);
      }
    } else if (wasThere) {
      if (event.kind() != KeyEvent.Kind.RESULT) {
        add(event, entry);
      }
      if (event.kind() != KeyEvent.Kind.REMOVAL) {
        add(KeyEvent.DEL, entry);
      }
    }
  }

  private void addOverwrite(Entry entry) {
    if (hasOverwritten) {
      add(KeyEvent.OVERWRITTEN, entry);
    }
    if (hasChangedType) {
      add(KeyEvent.TYPE_CHANGED, entry);
    }
  }

  /// Adds just this event, if its class is wanted.
  void add(KeyEvent event, Entry entry) {
    if (!isWanted(event.eventClass())) {
      return;
    }
    bytes += EVENT_BYTES + entry.keyLength();
    if (bytes <= MOST_BYTES) {
      add(new Raised(event, entry.table().space().database(), entry.key(), takeFields(event)));
    }
  }

  private void add(Raised raised) {
    events.add(raised);
    if (undoLog.isKept()) {
      undoLog.add(takeBackLast);
    }
  }

  /// The events so far, for a draft; none if they [#areLost].
  List<Raised> saved() {
    return areLost() ? List.of() : List.copyOf(events);
  }

  boolean areLost() {
    return bytes > MOST_BYTES;
  }

  /// Adds the events of a draft, as far as their classes are still wanted.
  void addSaved(List<Raised> saved, boolean wereLost) {
    bytes += wereLost ? MOST_BYTES + 1 : 0;
    for (Raised raised : saved) {
      if (isWanted(raised.event().eventClass())) {
        bytes += EVENT_BYTES + raised.key().length();
        add(raised);
      }
    }
  }

  private boolean isWanted(KeyEventClass eventClass) {
    return (keyspace.eventClasses() & eventClass.bit()) != 0;
  }

  private List<Bytes> takeFields(KeyEvent event) {
    if (event.eventClass() != KeyEventClass.HASH) {
      return List.of();
    }
    List<Bytes> fields = List.copyOf(changedFields);
    changedFields.clear();
    return fields;
  }

  /// The work will be done again, and miss the same keys. What has expired stays deleted.
  void forgetMisses() {
    events.removeIf(raised -> raised.event() == KeyEvent.KEYMISS);
  }

  /// Hands the events to the listener; the slots are still locked.
  void tell(long sequence) {
    if (bytes == 0) {
      return;
    }
    KeyEventListener listener = keyspace.eventListener();
    if (listener != null && areLost()) {
      listener.lost();
    } else if (listener != null && !events.isEmpty()) {
      listener.raised(List.copyOf(events), sequence);
    }
  }

  /// The transaction has ended.
  void forget() {
    if (bytes != 0) {
      bytes = 0;
      events.clear();
      changedFields.clear();
    }
  }
}
