package io.trivet.storage.cold;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PageAddress;
import io.trivet.storage.keyspace.PageShare;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.Page;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.Paging;
import io.trivet.storage.value.RowLocation;
import io.trivet.storage.value.StreamValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Which blocks of streams and pages of other collections are in memory, as [Residence] is for
/// entries. Both are called blocks here.
///
/// A block's row stays as it is in the store while the block is cold. So what was read is not old
/// if the block was cold before the read and is after it, and was pinned, so that it cannot have
/// come and gone in between. Whatever else became of the key, its value has not this very block any
/// more.
///
/// Threads: any; the public methods take the slot's lock themselves.
public final class BlockResidence {

  private final Keyspace keyspace;

  BlockResidence(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// A cold block whose row has so many bytes.
  public record Lack(Page block, int bytes) {}

  /// What memory lacks of the blocks of a key, which are pinned.
  ///
  /// @param bytes of all these blocks, cold or not
  /// @param address of their rows, which the receiver closes; null if the key has no blocks now
  /// @param location of those rows when they were named
  public record Lacks(
      List<Lack> blocks,
      long bytes,
      @Nullable PageAddress address,
      @Nullable RowLocation location) {}

  /// Looks which of the blocks that a key names are to be read.
  public Lacks lacks(ColdKey key) {
    Lacks[] found = {new Lacks(List.of(), 0, null, null)};
    withCollection(
        key,
        (collection, paging) -> {
          List<Lack> lacks = new ArrayList<>();
          long bytes = 0;
          for (Page block : key.blocks()) {
            bytes += block.bytes();
            if (paging.lacks(block)) {
              lacks.add(new Lack(block, block.bytes()));
            }
          }
          RowLocation location = collection.location();
          PageAddress address =
              keyspace.transfers().address(location, key.space(), key.slot(), key.key());
          found[0] = new Lacks(lacks, bytes, address, location);
        });
    return found[0];
  }

  /// Gives the blocks that are still lacking the values of their rows, unless those are not at
  /// `location` any more: what was read there may be another collection's.
  ///
  /// @throws CorruptValueException if one of those has no row, or not the one that it had
  public void install(
      ColdKey key,
      @Nullable RowLocation location,
      List<Lack> lacks,
      List<byte @Nullable []> values) {
    withCollection(
        key,
        (collection, paging) -> {
          if (!Objects.equals(location, collection.location())) {
            return;
          }
          long before = collection.heapBytes();
          try {
            for (int i = 0; i < lacks.size(); i++) {
              install(paging, lacks.get(i).block, values.get(i));
            }
          } finally {
            keyspace.addHeapBytes(collection.heapBytes() - before);
          }
        });
  }

  private void install(Paging cooling, Page block, byte @Nullable [] value) {
    if (cooling.lacks(block)) {
      if (value == null) {
        throw new CorruptValueException("a page of a collection has no row");
      }
      cooling.warm(block, value);
      keyspace.countPageRead();
    }
  }

  private void withCollection(ColdKey key, BiConsumer<CollectionValue, Paging> action) {
    if (!keyspace.locks().lockOrSkip(key.slot())) {
      return; // who still wants the blocks misses them again
    }
    try (KeyArena keys = new KeyArena()) {
      Space space = keyspace.databases().knownOrNull(key.space());
      SlotTable table = space == null ? null : keyspace.tableIfAny(key.slot(), space);
      if (table == null) {
        return;
      }
      long address = keys.copy(key.key().array());
      int length = key.key().length();
      int cell = table.find(address, length, KeyHash.of(address, length, keyspace.hashSeed()));
      CollectionValue collection =
          cell == SlotTable.ABSENT ? null : collection(table, table.record(cell));
      Paging paging = paging(table, collection);
      if (collection != null && paging != null) {
        action.accept(collection, paging);
        keyspace.pageShare().note(table, collection);
      }
    } finally {
      keyspace.locks().unlock(key.slot());
    }
  }

  /// Whether a record holds a collection of which blocks may leave memory, also if it is dirty or
  /// in use.
  boolean canCool(SlotTable table, long record) {
    CollectionValue collection = collection(table, record);
    Paging paging = paging(table, collection);
    boolean hasUnflushedBlocks =
        collection instanceof StreamValue
            && (hasUnflushedRows(table) || hasUnflushedRows(stagingTable(collection)));
    return paging != null
        && !hasUnflushedBlocks
        && RecordDescriptor.isFlagged(record, RecordDescriptor.ROWS_CURRENT)
        && paging.canCool();
  }

  private static boolean hasUnflushedRows(@Nullable SlotTable table) {
    return table != null && (table.isBeingCheckpointed() || table.isUnflushed());
  }

  /// The table through which an adopted stream's rows were stored; it is in the same slot.
  private @Nullable SlotTable stagingTable(CollectionValue stream) {
    RowLocation location = stream.location();
    return location == null || location.space() != Space.STAGING_ID
        ? null
        : keyspace.tableIfAny(location.slot(), keyspace.databases().staging());
  }

  /// Whether a record that [#canCool] has so little in memory that it had better go as a whole.
  boolean isSmall(SlotTable table, long record) {
    CollectionValue collection = collection(table, record);
    return collection != null
        && collection.paged() != null
        && collection.residentBytes() <= PageShare.cooledBytes(collection);
  }

  /// Lets some blocks go of a record that [#canCool]; returns the bytes freed.
  long cool(SlotTable table, long record) {
    return cool(table, collection(table, record));
  }

  /// Lets pages of a large collection go if it is their turn ([PageShare]); returns the bytes
  /// freed.
  long coolLarge(RandomGenerator random) {
    return keyspace.pageShare().payDebt(random, this::cool);
  }

  private long cool(SlotTable table, @Nullable CollectionValue collection) {
    Paging paging = paging(table, collection);
    if (collection == null || paging == null) {
      return 0;
    }
    long before = collection.heapBytes();
    long freed = paging.cool(PageShare.cooledBytes(collection));
    keyspace.addHeapBytes(collection.heapBytes() - before);
    if (freed > 0) {
      keyspace.countPageEviction();
    }
    return freed;
  }

  private static @Nullable CollectionValue collection(SlotTable table, long record) {
    return RecordDescriptor.isExpanded(record)
        ? table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)))
        : null;
  }

  private static @Nullable Paging paging(SlotTable table, @Nullable CollectionValue collection) {
    if (collection instanceof StreamValue stream) {
      return stream.entries().cooling();
    }
    PagedForm form = collection == null ? null : collection.paged();
    return form == null || !form.isStoredInPages() ? null : form.paging(table.durableRound());
  }
}
