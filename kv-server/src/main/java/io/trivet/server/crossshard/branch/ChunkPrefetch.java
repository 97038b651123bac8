package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.step.ChunkOperation.Read;
import io.trivet.server.crossshard.step.StepResult.Item;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.value.ValueChunk;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chunks of one source that were read before home has asked for them.
///
/// Each transaction of a branch first repeats the draft's changes of its key. With one chunk per
/// transaction, reading a value that the same request has written would take quadratic time.
///
/// Threads: those of its [ChunkSteps].
final class ChunkPrefetch {
  private final Map<Read, Item> chunks = new HashMap<>();
  private long bytes;

  /// Reads a chunk, and keeps about `aheadBytes` of those that follow.
  ///
  /// @throws ColdMissException if pages of the first must be loaded
  Item read(ChunkReader reader, Read wanted, long aheadBytes) {
    clear();
    ValueChunk first = reader.read(wanted.from(), wanted.to(), wanted.chunkBytes());
    try {
      for (long from = first.end(); from < wanted.to() && bytes < aheadBytes; ) {
        ValueChunk next = reader.read(from, wanted.to(), wanted.chunkBytes());
        Item item = item(next);
        chunks.put(
            new Read(wanted.database(), wanted.key(), from, wanted.to(), wanted.chunkBytes()),
            item);
        bytes += ReplySize.bytes(item.detail());
        from = next.end();
      }
    } catch (ColdMissException _) {
      // The read that needs those pages loads them.
    }
    return item(first);
  }

  /// The result of an operation that gives a chunk.
  static Item item(ValueChunk chunk) {
    return new Item(Reply.integer(chunk.end()), Reply.bulk(chunk.encode()));
  }

  /// Removes the result of a read; null if there is none.
  @Nullable Item take(Read wanted) {
    Item item = chunks.remove(wanted);
    bytes -= item == null ? 0 : ReplySize.bytes(item.detail());
    return item;
  }

  /// The size of the chunks that it keeps.
  long heapBytes() {
    return bytes;
  }

  /// Forgets all chunks, because the next command may see another value.
  void clear() {
    chunks.clear();
    bytes = 0;
  }
}
