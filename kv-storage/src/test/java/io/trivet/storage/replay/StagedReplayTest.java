package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A standby or a recovery may evict the pages of a staged collection between any two chunks.
final class StagedReplayTest {
  private static final Bytes KEY = PagedEdits.KEYS.getFirst();
  private static final int ELEMENTS = 30;
  private static final int CHUNK_BYTES = 500;

  @ParameterizedTest
  @EnumSource(names = {"LIST", "SET", "ZSET", "HASH"})
  void aChunkLoadsTheEvictedEndOfItsCollection(ValueType type) throws IOException {
    List<ValueChunk> chunks;
    try (SimCheckpoint source = new SimCheckpoint()) {
      source.recovery.keyspace().limits(Workload.SMALL);
      source.attempt(KEY, KEY, txn -> fill(txn, type, source.clock.wallMs()), false);
      chunks = read(source);
    }
    assertThat(chunks).hasSizeGreaterThan(2);

    for (int stored = 1; stored < chunks.size(); stored++) {
      assertThat(replay(chunks, stored, true)).as("standby, chunk %d", stored).isEqualTo(chunks);
      assertThat(replay(chunks, stored, false)).as("recovery, chunk %d", stored).isEqualTo(chunks);
    }
  }

  /// Checkpoints and evicts the first chunks, replays the others, and reads the result.
  private static List<ValueChunk> replay(List<ValueChunk> chunks, int stored, boolean isStandby)
      throws IOException {
    try (SimCheckpoint node = new SimCheckpoint();
        OwnedTxn replaying = OwnedTxn.unlogged(node.recovery.keyspace())) {
      Keyspace keyspace = node.recovery.keyspace();
      keyspace.limits(Workload.SMALL);
      Bytes name = new StagedValues(node.txn()).newName(new DatabaseKey(0, KEY));
      for (ValueChunk chunk : chunks.subList(0, stored)) {
        node.attempt(KEY, KEY, txn -> new StagedValues(txn).append(name, chunk), false);
      }
      node.checkpoint();

      EffectApplier applier =
          isStandby ? EffectApplier.live(replaying) : new EffectApplier(replaying);
      BulkLoad loads = new BulkLoad(keyspace, node.store, Runnable::run, node.clock);
      for (ValueChunk chunk : chunks.subList(stored, chunks.size())) {
        new PageEviction().evict(keyspace);
        node.set("advances the WAL", "to " + chunk.position());
        EffectRecord effect = new EffectRecord.AppendChunk(Space.STAGING_ID, name, chunk.encode());
        loads.whileCold(
            () -> applier.apply(node.log().appendedSequence(), List.of(effect)), () -> {});
      }

      node.attempt(KEY, KEY, txn -> new StagedValues(txn).adopt(name, KeyspaceTxn.NEVER), false);
      return read(node);
    }
  }

  private static void fill(OwnedTxn txn, ValueType type, long nowMs) {
    for (int i = 0; i < ELEMENTS; i++) {
      Bytes element = Bytes.utf8(i + ".".repeat(40));
      switch (type) {
        case LIST -> txn.edit(CollectionType.LIST, KEY).pushLast(element);
        case SET -> txn.edit(CollectionType.SET, KEY).add(element);
        case ZSET -> txn.edit(CollectionType.ZSET, KEY).put(element, i);
        case HASH -> {
          txn.edit(CollectionType.HASH, KEY).put(element, KEY);
          txn.edit(CollectionType.HASH, KEY).expireAt(element, nowMs + 60_000 + i);
        }
        case STRING, STREAM -> throw new IllegalArgumentException(type + " has no pages");
      }
    }
  }

  private static List<ValueChunk> read(SimCheckpoint node) throws IOException {
    List<ValueChunk> chunks = new ArrayList<>();
    node.attempt(
        KEY,
        KEY,
        txn -> {
          chunks.clear();
          ChunkReader reader = new ChunkReader(txn, KEY);
          for (long at = 0; at < reader.cellCount(); at = chunks.getLast().end()) {
            chunks.add(reader.read(at, reader.cellCount(), CHUNK_BYTES));
          }
        },
        false);
    return chunks;
  }
}
