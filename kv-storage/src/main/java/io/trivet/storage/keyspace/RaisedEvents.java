package io.trivet.storage.keyspace;

import io.trivet.storage.keyspace.KeyEventListener.Raised;
import java.util.ArrayList;
import java.util.List;

/// The events of one transaction. They are taken back with its changes, and told when it ends.
///
/// `new` and `del` are not left to each command: they follow from whether the key is there, and
/// whether it was by the events so far ([Entry#isAnnounced]).
///
/// Threads: the transaction's.
final class RaisedEvents {

  /// With more than that, all events of the transaction are lost, and the listener is told (I36).
  private static final long MOST_BYTES = 32 << 20;

  /// What an event takes of the heap besides its key, about.
  private static final int EVENT_BYTES = 64;

  private final Keyspace keyspace;
  private final UndoLog undoLog;
  private final List<Raised> events = new ArrayList<>(0);
  private final UndoLog.Step takeBackLast = events::removeLast;
  private long bytes;

  RaisedEvents(Keyspace keyspace, UndoLog undoLog) {
    this.keyspace = keyspace;
    this.undoLog = undoLog;
  }

  /// False while nobody has asked for events, which is all that they cost then.
  boolean areWanted() {
    return keyspace.eventClasses() != 0;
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
      add(event, entry);
    } else if (wasThere) {
      if (event.kind() != KeyEvent.Kind.RESULT) {
        add(event, entry);
      }
      if (event.kind() != KeyEvent.Kind.REMOVAL) {
        add(KeyEvent.DEL, entry);
      }
    }
  }

  /// Adds just this event, if its class is wanted.
  void add(KeyEvent event, Entry entry) {
    if ((keyspace.eventClasses() & event.eventClass().bit()) == 0) {
      return;
    }
    bytes += EVENT_BYTES + entry.keyLength();
    if (bytes <= MOST_BYTES) {
      events.add(new Raised(event, entry.table().space().database(), entry.key()));
      if (undoLog.isKept()) {
        undoLog.add(takeBackLast);
      }
    }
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
    if (listener != null && bytes > MOST_BYTES) {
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
    }
  }
}
