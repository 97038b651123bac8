package io.trivet.server.command.zset;

import io.trivet.server.reply.ReplySize;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ZSetEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ScoredVisitor;
import io.trivet.storage.value.ZSetValue;
import java.util.List;

/// A member with its score, taken out of a sorted set.
record ScoredMember(Bytes member, double score) {

  /// A visitor that copies what it sees into `target`, for an answer, and refuses too much.
  static ScoredVisitor into(List<ScoredMember> target) {
    ReplySize size = new ReplySize(3);
    return (array, from, to, score) -> {
      size.add((long) to - from);
      target.add(new ScoredMember(Bytes.copyOf(array, from, to), score));
    };
  }

  /// Removes these elements, all of which the set at `key` has; if it has no others, the key is
  /// deleted.
  static void removeAll(List<ScoredMember> elements, Bytes key, ZSetValue zset, KeyspaceTxn txn) {
    if (elements.size() == zset.size()) {
      txn.remove(key);
      return;
    }
    ZSetEditor editor = txn.edit(CollectionType.ZSET, key);
    for (ScoredMember element : elements) {
      editor.remove(element.member);
    }
  }
}
