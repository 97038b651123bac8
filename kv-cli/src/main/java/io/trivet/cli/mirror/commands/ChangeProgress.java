package io.trivet.cli.mirror.commands;

import io.trivet.server.link.reader.Change;

/// Counts the operations of the current change, so that a large one can take several batches. A new
/// runner reads that change again, and skips what the target has.
final class ChangeProgress {
  private int shard;
  private long delivered;
  private long seen;

  /// Continues where a bookmark says.
  void resume(LinkBookmark.Partial stored) {
    shard = stored.shard();
    delivered = stored.operations();
    seen = 0;
  }

  /// Counts an operation, and returns whether the target lacks it.
  boolean next() {
    return ++seen > delivered;
  }

  /// The batch ends before the operation that was counted last.
  void divide(Change.Restart change) {
    shard = change.shard();
    delivered = seen - 1;
  }

  void endChange() {
    resume(LinkBookmark.Partial.NONE);
  }

  LinkBookmark.Partial toStore(long entries) {
    return new LinkBookmark.Partial(shard, delivered, entries);
  }
}
