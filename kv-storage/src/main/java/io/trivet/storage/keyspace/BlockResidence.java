package io.trivet.storage.keyspace;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.BlockCooling;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.IndexedBlock;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Which blocks of streams are in memory, as [Residence] is for entries.
///
/// A block's row stays as it is in the store while the block is cold. So what was read is not old
/// if the block was cold before the read and is after it, and was pinned, so that it cannot have
/// come and gone in between. Whatever else became of the key, its stream has not this very block
/// any more.
///
/// Threads: any; the public methods take the slot's lock themselves.
public final class BlockResidence {

  /// What is let go at a time.
  private static final int COOLED_BYTES = 256 << 10;

  private final Keyspace keyspace;

  BlockResidence(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// A cold block whose row has so many bytes.
  public record Lack(IndexedBlock block, int bytes) {}

  /// What memory lacks of the blocks of a key, which are pinned.
  ///
  /// @param bytes of all these blocks, cold or not
  public record Lacks(List<Lack> blocks, long bytes) {}

  /// Looks which of the blocks that a key names are to be read.
  public Lacks lacks(ColdKey key) {
    List<Lack> lacks = new ArrayList<>();
    long[] bytes = new long[1];
    withStream(
        key,
        stream -> {
          for (IndexedBlock block : key.blocks()) {
            bytes[0] += block.bytes();
            if (stream.entries().cooling().lacks(block)) {
              lacks.add(new Lack(block, block.bytes()));
            }
          }
        });
    return new Lacks(lacks, bytes[0]);
  }

  /// Gives the blocks that are still lacking the values of their rows.
  ///
  /// @throws CorruptValueException if one of those has no row, or not the one that it had
  public void install(ColdKey key, List<Lack> lacks, List<byte @Nullable []> values) {
    withStream(
        key,
        stream -> {
          long before = stream.heapBytes();
          try {
            for (int i = 0; i < lacks.size(); i++) {
              install(stream.entries().cooling(), lacks.get(i).block, values.get(i));
            }
          } finally {
            keyspace.addHeapBytes(stream.heapBytes() - before);
          }
        });
  }

  private static void install(BlockCooling cooling, IndexedBlock block, byte @Nullable [] value) {
    if (cooling.lacks(block)) {
      if (value == null) {
        throw new CorruptValueException("a block of a stream has no row");
      }
      cooling.warm(block, value);
    }
  }

  private void withStream(ColdKey key, Consumer<StreamValue> action) {
    keyspace.locks().lock(key.slot());
    try (KeyArena keys = new KeyArena()) {
      Space space = keyspace.databases().knownOrNull(key.space());
      SlotTable table = space == null ? null : keyspace.tableIfAny(key.slot(), space);
      if (table == null) {
        return;
      }
      long address = keys.copy(key.key().array());
      int length = key.key().length();
      int cell = table.find(address, length, KeyHash.of(address, length, keyspace.hashSeed()));
      StreamValue stream = cell == SlotTable.ABSENT ? null : stream(table, table.record(cell));
      if (stream != null) {
        action.accept(stream);
      }
    } finally {
      keyspace.locks().unlock(key.slot());
    }
  }

  /// Whether a record holds a stream of which blocks may leave memory, also if it is dirty or in
  /// use. No batch with rows of its table may be on its way to the store.
  static boolean canCool(SlotTable table, long record) {
    StreamValue stream = stream(table, record);
    return stream != null
        && !table.isUnflushed()
        && RecordDescriptor.isFlagged(record, RecordDescriptor.ROWS_CURRENT)
        && stream.entries().cooling().canCool();
  }

  /// Lets some blocks go of a record that [#canCool]; returns the bytes freed.
  long cool(SlotTable table, long record) {
    StreamValue stream = stream(table, record);
    long freed = stream == null ? 0 : stream.entries().cooling().cool(COOLED_BYTES);
    keyspace.addHeapBytes(-freed);
    return freed;
  }

  private static @Nullable StreamValue stream(SlotTable table, long record) {
    return RecordDescriptor.isExpanded(record)
            && RecordDescriptor.kind(record).type() == ValueType.STREAM
        ? (StreamValue) table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)))
        : null;
  }
}
