package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A checkpoint writes only the changed chunks of a large string, together with its entry (I11).
class ChangedChunksTest {

  private static final Bytes KEY = Bytes.utf8("key");
  private static final int CHUNK = 16 << 10;
  private static final int LENGTH = 20 * CHUNK + 100;

  /// The entry, its count and its expiry, and the headers of the batches.
  private static final int OTHER_BYTES = 500;

  private static final CheckpointOptions SMALL_BATCHES =
      SimCheckpoint.OPTIONS.withBatchBytes(CHUNK);

  private final SplittableRandom random = new SplittableRandom(1);

  /// What the key should hold.
  private byte[] value = {};

  @Test
  void anEditWritesTheChunksThatItTouches() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      write(node, 5 * CHUNK, 1);
      assertWrites(node, CHUNK);
      write(node, 3 * CHUNK - 1, 2);
      assertWrites(node, 2 * CHUNK);
      write(node, LENGTH, 50);
      assertWrites(node, 150);
      write(node, 23 * CHUNK, 10); // moves the record, and leaves a gap of zeros
      assertWrites(node, 3 * CHUNK + 10);
      node.evictAll();
      assertHolds(node);
    }
  }

  @Test
  void anExpiryNeitherWritesAChunkNorMovesTheString() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      long address = address(node);
      for (long expiresAtMs : new long[] {node.clock.wallMs() + 100_000, KeyspaceTxn.NEVER}) {
        node.change("key", txn -> txn.expireAt(KEY, expiresAtMs));
        assertThat(address(node)).isEqualTo(address);
        assertWrites(node, 0);
        assertThat(entry(node.store).expiresAtMs()).isEqualTo(expiresAtMs);
      }
      node.evictAll();
      assertHolds(node);
    }
  }

  @Test
  void theChunksAreKnownAgainAfterAnEvictionAndAfterARestart() throws IOException {
    SimCheckpoint first = stored(SimCheckpoint.OPTIONS, LENGTH);
    for (int chunk = 0; chunk < 2; chunk++) {
      first.evictAll();
      write(first, chunk * CHUNK, 1);
      assertWrites(first, CHUNK);
    }
    write(first, 7 * CHUNK, 1);
    first.commit();
    try (SimCheckpoint next = first.restart(0)) {
      write(next, 9 * CHUNK, 1);
      assertWrites(next, 2 * CHUNK); // one of them was replayed
    }
  }

  @Test
  void aStringInOneRowGetsChunksWhenItIsEdited() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, 6 * CHUNK)) {
      assertThat(node.rows(StoreKey.PIECE)).isZero();
      write(node, 0, 1);
      assertWrites(node, 6 * CHUNK);
      write(node, 0, 1);
      assertWrites(node, CHUNK);

      set(node, 6 * CHUNK);
      node.change("key", txn -> txn.expireAt(KEY, node.clock.wallMs() + 100_000));
      node.checkpoint();
      assertThat(node.rows(StoreKey.PIECE)).as("of a string that was replaced").isZero();
    }
  }

  @Test
  void aReplacedStringOfTheSameLengthIsWrittenWhole() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      write(node, 0, 1);
      set(node, LENGTH);
      node.checkpoint();
      assertThat(string(node.store)).isEqualTo(value);
      assertThat(node.rows(StoreKey.PIECE)).isEqualTo(21);
    }
  }

  @Test
  void aRolledBackAppendLeavesNoChunk() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      node.refuse("key", txn -> txn.putRange(KEY, LENGTH + 3 * CHUNK, KEY));
      write(node, 0, 1);
      assertWrites(node, CHUNK + 100);
    }
  }

  /// One chunk joins the batch, 9 are spilled, and 19 make a new version of the string.
  @ParameterizedTest
  @ValueSource(ints = {1, 9, 19})
  void everyCrashLeavesTheOldStringOrTheNewOne(int chunks) throws IOException {
    try (SimCheckpoint node = stored(SMALL_BATCHES, LENGTH)) {
      byte[] old = value.clone();
      long oldVersion = entry(node.store).version();
      for (int chunk = 0; chunk < chunks; chunk++) {
        write(node, chunk * CHUNK, 8);
      }
      Set<Long> versions = new HashSet<>();
      node.store.beforeWrite(() -> {
        ModelStore crashed = node.store.copy(random);
        crashed.crash(crashed.pending());
        boolean isExtended = CheckpointManifest.read(crashed).isExtended();
        SpilledBatch.finish(crashed);
        EntryRow entry = entry(crashed);
        versions.add(entry.version());
        assertThat(string(crashed)).isEqualTo(entry.version() == oldVersion ? old : value);
        assertThat(isExtended || entry.chunksVersion() == entry.version()).isTrue();
      });
      node.checkpoint();
      assertThat(versions).hasSize(2);
      assertThat(entry(node.store).chunksVersion() == oldVersion).isEqualTo(chunks < 19);
      assertThat(node.store.largestBatch()).isLessThan(4 * CHUNK);
    }
  }

  @Test
  void aWriteToALentStringCopiesOneChunk() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint(SMALL_BATCHES)) {
      set(node, LENGTH);
      byte[] lent = value.clone();
      node.commit();
      node.checkpointer.hurry();
      while (node.rows(StoreKey.PIECE) == 0) {
        assertThat(node.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED);
      }
      long address = address(node);
      long allocated = Native.allocatedBytes();
      write(node, 0, 8); // has been read
      write(node, 10 * CHUNK, 8);
      write(node, 10 * CHUNK + 8, 8);
      assertThat(Native.allocatedBytes() - allocated).isEqualTo(Native.blockBytes(CHUNK));
      assertThat(address(node)).isEqualTo(address);
      node.steps();
      assertThat(string(node.store)).isEqualTo(lent);
      assertThat(Native.allocatedBytes()).isEqualTo(allocated);
      assertWrites(node, 2 * CHUNK);
    }
  }

  @Test
  void aBatchMayShowAStringTwice() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      write(node, 0, 2 * CHUNK); // the frame's buffer grows
      node.checkpoint();
      CheckpointSource source = new CheckpointSource(node.recovery.keyspace());
      DirtyBatch batch = new DirtyBatch(new SpilledBatch(node.store));
      long allocated = Native.allocatedBytes();
      for (int round = 0; round < 2; round++) {
        write(node, CHUNK - 4, 8 + round * CHUNK);
        source.drain(Slot.of(KEY.array()), 0, SimCheckpoint.OPTIONS.lockBytes(), batch);
      }
      byte[] shown = value.clone();
      write(node, CHUNK, 2 * CHUNK);
      assertThat(batch.strings().addChanged(batch.rows(), Long.MAX_VALUE)).isTrue();
      node.store.write(batch.rows());
      batch.strings().takeLoans().forEach(source::giveBack);

      assertThat(string(node.store)).isEqualTo(shown);
      assertThat(Native.allocatedBytes()).isEqualTo(allocated);
      assertHolds(node);
    }
  }

  @Test
  void olderPeersGetTheRowsAndTheManifestThatTheyKnow() throws IOException {
    SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH);
    node.recovery.keyspace().hasOlderPeers(true);
    write(node, 0, 1);
    node.checkpoint();
    assertThat(entry(node.store).row().length()).isEqualTo(EntryRow.HEADER_BYTES + Integer.BYTES);
    assertThat(string(node.store)).isEqualTo(value);
    assertThat(node.store.get(new byte[] {StoreKey.MANIFEST})).startsWith(0, 0, 0, 1);

    node.recovery.keyspace().hasOlderPeers(false);
    write(node, 0, 1);
    assertWrites(node, CHUNK);
    try (SimCheckpoint next = node.restart(0)) {
      next.set("other", "value");
      next.checkpoint();
      assertThat(next.store.get(new byte[] {StoreKey.MANIFEST})).startsWith(0, 0, 0, 3);
    }
  }

  @Test
  void theLargerChunksOfEarlierReleasesAreRewrittenOnce() throws IOException {
    try (SimCheckpoint node = stored(SimCheckpoint.OPTIONS, LENGTH)) {
      node.evictAll();
      byte[] prefix = chunkPrefix(entry(node.store));
      StoreBatch earlier = new StoreBatch();
      earlier.deleteRange(prefix, StoreKey.behind(prefix));
      for (int from = 0; from < LENGTH; from += 256 << 10) {
        byte[] chunk = Arrays.copyOfRange(value, from, Math.min(LENGTH, from + (256 << 10)));
        earlier.put(new StoreKey().piece(prefix, from).copy(), chunk);
      }
      node.store.write(earlier);

      assertHolds(node);
      write(node, 3 * CHUNK, 1);
      node.checkpoint();
      assertThat(node.rows(StoreKey.PIECE)).isEqualTo(21);
      write(node, 0, 1);
      assertWrites(node, CHUNK);
    }
  }

  private SimCheckpoint stored(CheckpointOptions options, int length) throws IOException {
    SimCheckpoint node = new SimCheckpoint(options);
    set(node, length);
    node.checkpoint();
    return node;
  }

  private void set(SimCheckpoint node, int length) throws IOException {
    value = new byte[length];
    random.nextBytes(value);
    node.change("key", txn -> txn.putString(KEY, Bytes.of(value.clone())));
  }

  private void write(SimCheckpoint node, int offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    value = Arrays.copyOf(value, Math.max(value.length, offset + length));
    System.arraycopy(bytes, 0, value, offset, length);
    node.change("key", txn -> txn.putRange(KEY, offset, Bytes.of(bytes)));
  }

  /// The next checkpoint writes so many bytes of chunks, and the store has the string then.
  private void assertWrites(SimCheckpoint node, long chunkBytes) throws IOException {
    node.checkpoint();
    assertThat(node.completed.getLast().bytes()).isBetween(chunkBytes, chunkBytes + OTHER_BYTES);
    assertThat(string(node.store)).isEqualTo(value);
  }

  private void assertHolds(SimCheckpoint node) throws IOException {
    node.change("key", txn -> assertThat(txn.string(KEY).array()).isEqualTo(value));
  }

  private static long address(SimCheckpoint node) throws IOException {
    long[] address = new long[1];
    node.change("key", txn -> address[0] = txn.findString(KEY) ? txn.valueAddress() : 0);
    return address[0];
  }

  private static EntryRow entry(ModelStore store) {
    return store.rows().entrySet().stream()
        .filter(row -> row.getKey().at(0) == StoreKey.ENTRY)
        .map(row -> EntryRow.read(row.getValue()))
        .findFirst()
        .orElseThrow();
  }

  /// The chunks that the store's entry names.
  private static byte[] string(ModelStore store) {
    Bytes prefix = Bytes.of(chunkPrefix(entry(store)));
    ByteArrayOutputStream chunks = new ByteArrayOutputStream();
    store
        .rows()
        .forEach((row, chunk) -> {
          if (row.length() > prefix.length() && row.slice(0, prefix.length()).equals(prefix)) {
            chunks.writeBytes(chunk);
          }
        });
    return chunks.toByteArray();
  }

  private static byte[] chunkPrefix(EntryRow entry) {
    return new StoreKey()
        .pieces(0, Slot.of(KEY.array()), KEY.array(), entry.chunksVersion())
        .copy();
  }
}
