package io.trivet.server.command.stream;

import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.util.List;

/// Removes entries of one stream by their ids, for XDEL, XDELEX and XACKDEL.
final class Removal {
  private final StreamEditor stream;
  private StreamId greatest = StreamId.MIN;
  private int count;

  /// Has the entries with these ids in memory, so it precedes the command's first change.
  Removal(StreamEditor stream, List<StreamId> ids) {
    this.stream = stream;
    stream.view().requireEntries(ids, ids.size());
  }

  /// Removes an entry; returns whether it existed.
  boolean remove(StreamId id) {
    if (!stream.view().contains(id)) {
      return false;
    }
    stream.apply(new StreamChange.Remove(id));
    greatest = id.isAfter(greatest) ? id : greatest;
    count++;
    return true;
  }

  /// Records the removals in the stream's head and raises their event; returns their number.
  int finish(Bytes key, KeyspaceTxn txn) {
    if (count > 0) {
      StreamHead head = stream.value().head();
      StreamId maxDeletedId =
          greatest.isAfter(head.maxDeletedId()) ? greatest : head.maxDeletedId();
      stream.apply(
          new StreamChange.PutHead(
              new StreamHead(head.lastId(), maxDeletedId, head.entriesAdded())));
      txn.raise(KeyEvent.XDEL, key);
    }
    return count;
  }
}
