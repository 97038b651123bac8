package io.trivet.storage.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Reads the rows of a stream as [ValueChunk]s (ADR 0125). A stream has no index by position, so
/// this remembers where the last chunk ended. Only a read from position 0 may use another or a
/// changed stream.
///
/// Threads: one at a time, under the slot's lock.
public final class StreamCursor {
  private long position;
  private Bytes row = StreamRows.HEAD_ROW;

  /// The first of the rows `[from, to)`: at least one, and up to about `maxBytes` of heap.
  ///
  /// @param loader has the named blocks in memory when it returns; if it throws, the read can be
  ///   repeated
  public ValueChunk read(
      StreamValue stream, long from, long to, int maxBytes, Consumer<Consumer<BlockNeeds>> loader) {
    seek(stream, from);
    List<Bytes> names = new ArrayList<>();
    List<StreamId> blocks = new ArrayList<>();
    long bytes = 0;
    for (Bytes name = row;
        name != null && from + names.size() < to && bytes < maxBytes;
        name = StreamRows.next(stream, name)) {
      names.add(name);
      if (StreamRows.isBlock(name.array())) {
        blocks.add(StreamRows.base(name.array()));
        bytes +=
            IndexedBlock.OBJECT_BYTES
                + Objects.requireNonNull(stream.entries().blockOf(blocks.getLast())).bytes();
      } else {
        bytes += cell(stream, name).heapBytes();
      }
    }
    loader.accept(needs -> needs.entries(blocks, blocks.size()));
    position = from + names.size() - 1;
    row = names.getLast();
    return new ValueChunk(
        ValueType.STREAM, 0, 0, from, names.stream().map(name -> cell(stream, name)).toList());
  }

  private void seek(StreamValue stream, long wanted) {
    if (wanted < position) {
      position = 0;
      row = StreamRows.HEAD_ROW;
    }
    for (; position < wanted; position++) {
      row = Objects.requireNonNull(StreamRows.next(stream, row));
    }
  }

  private static ChunkCell cell(StreamValue stream, Bytes name) {
    return new ChunkCell(
        0, name, Bytes.of(Objects.requireNonNull(StreamRows.valueOf(stream, name))), 0);
  }
}
