package io.trivet.storage.event;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// Hears the events of each transaction as it ends.
///
/// Threads: the transaction's, which still holds its slots: so the events of one key arrive in the
/// order of the log. It must neither wait nor throw.
public interface KeyEventListener {

  /// One event of a key in a numbered database.
  ///
  /// @param fields those that an event of a hash concerns, with [KeyEventClass#FIELDS]; else empty
  record Raised(KeyEvent event, int database, Bytes key, List<Bytes> fields) {}

  /// Takes the events in the order in which they were raised; the list is the listener's.
  ///
  /// @param sequence what has to be committed before anybody may hear of them (I21)
  void raised(List<Raised> events, long sequence);

  /// A transaction has raised more events than it could keep.
  void lost();
}
