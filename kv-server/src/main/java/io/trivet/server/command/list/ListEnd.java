package io.trivet.server.command.list;

import io.trivet.server.reply.ReplySize;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An end of a list, by the word that clients use.
enum ListEnd {
  LEFT,
  RIGHT;

  /// Adds an element at this end.
  void push(ListEditor list, Bytes element) {
    if (this == LEFT) {
      list.pushFirst(element);
    } else {
      list.pushLast(element);
    }
  }

  /// The event of a push at this end.
  KeyEvent pushed() {
    return this == LEFT ? KeyEvent.LPUSH : KeyEvent.RPUSH;
  }

  /// The event of a pop at this end.
  KeyEvent popped() {
    return this == LEFT ? KeyEvent.LPOP : KeyEvent.RPOP;
  }

  /// Removes and gives the element at this end; null if there is none.
  @Nullable Bytes pop(ListEditor list) {
    return list.pop(this == LEFT);
  }

  /// Removes and gives up to `count` elements at this end, in the order of removal.
  ///
  /// @throws io.trivet.server.reply.CommandError if they take too much; nothing was removed then
  List<Bytes> pop(ListEditor list, long count) {
    int size = list.value().size();
    int most = (int) Math.min(count, size);
    int from = this == LEFT ? 0 : size - most;
    list.requireEnd(this == LEFT, most);
    ReplySize bytes = new ReplySize();
    list.value().forEach(from, from + most, (_, start, end) -> bytes.add((long) end - start));
    return list.pop(this == LEFT, most);
  }
}
