package io.trivet.storage.store;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.PlacementRules;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// What a checkpoint is: from where the log is to be replayed over it, and which databases it has.
///
/// ```
///  offset  bytes  field
///       0      4  format: 1; 2 if slots were dropped; else the peer version that rows need
///       4      8  seed of the key hash, drawn when the directory was made
///      12      8  redo sequence: every frame up to it is in the rows
///      20      4  epoch of the frame that ends at the redo sequence; 0: unknown, or no frame
///      24      4  newest epoch that this node had begun
///      28      4  n, the number of databases; 0: the log has yet to say
///      32    4 n  the space of each
///       .      4  from format 2 on: the slots `[from, to)` that the data covers, 2 bytes each
///       .      .  from format 4 on, optional: the text of the placement rules
///       .      4  CRC-32C of all before
/// ```
///
/// Persistent, big-endian. A reader refuses another format. It lies in the row [StoreKey#MANIFEST],
/// written with the rows of the checkpoint before the flush that makes them durable.
///
/// @param spaces by the number of the database
/// @param slots rows of other slots are not part of the data, except for function libraries and
///   transaction records
/// @param rowVersion the peer version that the store's rows may need: 3 or 4, or else 0. It is
///   written before the first such row, so that an older release refuses the store instead of
///   misreading it
/// @param rules in force at the redo sequence; any but none need format 4
public record CheckpointManifest(
    long hashSeed,
    long redoSequence,
    int redoEpoch,
    int lastEpoch,
    List<Integer> spaces,
    SlotSpan slots,
    int rowVersion,
    PlacementRules rules) {
  /// The `rowVersion` of pages, transaction records and changed chunks of strings.
  public static final int EXTENDED = 3;

  /// The `rowVersion` of staged values.
  public static final int WITH_STAGING = 4;

  private static final byte[] ROW = {StoreKey.MANIFEST};

  private static final int FORMAT_OF_ALL_SLOTS = 1;
  private static final int FORMAT_WITH_SLOTS = 2;
  private static final int FORMAT = WITH_STAGING;
  private static final int FIXED_BYTES = 32;

  public CheckpointManifest {
    spaces = List.copyOf(spaces);
    rowVersion =
        rules.equals(PlacementRules.NONE) ? rowVersion : Math.max(rowVersion, WITH_STAGING);
  }

  /// A manifest that is not extended.
  public CheckpointManifest(
      long hashSeed,
      long redoSequence,
      int redoEpoch,
      int lastEpoch,
      List<Integer> spaces,
      SlotSpan slots) {
    this(hashSeed, redoSequence, redoEpoch, lastEpoch, spaces, slots, 0, PlacementRules.NONE);
  }

  /// The same checkpoint, in a store that may have rows of peer version 3.
  public CheckpointManifest extended() {
    return withRowVersion(EXTENDED);
  }

  /// Whether the store may have rows that need peer version 3 or later.
  public boolean isExtended() {
    return rowVersion >= EXTENDED;
  }

  /// The same checkpoint with at least this `rowVersion`.
  public CheckpointManifest withRowVersion(int least) {
    return new CheckpointManifest(
        hashSeed,
        redoSequence,
        redoEpoch,
        lastEpoch,
        spaces,
        slots,
        Math.max(rowVersion, least),
        rules);
  }

  /// The manifest of an empty directory.
  public static CheckpointManifest fresh(long hashSeed) {
    return new CheckpointManifest(hashSeed, 0, 0, 0, List.of(), SlotSpan.ALL);
  }

  /// Adds the manifest's row to a batch.
  public void write(StoreBatch batch) {
    batch.put(ROW, encode());
  }

  private byte[] encode() {
    int oldest = slots.equals(SlotSpan.ALL) ? FORMAT_OF_ALL_SLOTS : FORMAT_WITH_SLOTS;
    int format = Math.max(rowVersion, oldest);
    byte[] rulesText =
        (rules.equals(PlacementRules.NONE) ? "" : rules.toString())
            .getBytes(StandardCharsets.US_ASCII);
    ByteBuffer bytes =
        ByteBuffer.allocate(
            FIXED_BYTES + (int) restBytes(format, spaces.size()) + rulesText.length);
    bytes.putInt(format).putLong(hashSeed).putLong(redoSequence);
    bytes.putInt(redoEpoch).putInt(lastEpoch).putInt(spaces.size());
    spaces.forEach(bytes::putInt);
    if (format >= FORMAT_WITH_SLOTS) {
      bytes.putChar((char) slots.from()).putChar((char) slots.to());
    }
    bytes.put(rulesText);
    bytes.putInt(sum(bytes.array(), bytes.position()));
    return bytes.array();
  }

  /// Reads what [#write] wrote.
  ///
  /// @throws CorruptStoreException if the row is missing or was not written like that
  public static CheckpointManifest read(CheckpointStore store) throws StoreException {
    byte[] row = store.get(ROW);
    if (row == null) {
      throw new CorruptStoreException(store.describe(), "the manifest row is missing", null);
    }
    if (row.length >= Integer.BYTES && ByteBuffer.wrap(row).getInt() > FORMAT) {
      throw new StoreException(
          "checkpoint in %s has format %d; this version reads up to %d: start a newer version"
              .formatted(store.describe(), ByteBuffer.wrap(row).getInt(), FORMAT),
          null);
    }
    CheckpointManifest manifest = decode(row);
    if (manifest == null) {
      throw new CorruptStoreException(
          store.describe(), "a manifest row of " + row.length + " bytes that is invalid", null);
    }
    return manifest;
  }

  private static @Nullable CheckpointManifest decode(byte[] row) {
    if (row.length < FIXED_BYTES + Integer.BYTES) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(row);
    int format = bytes.getInt();
    long hashSeed = bytes.getLong();
    long redoSequence = bytes.getLong();
    int redoEpoch = bytes.getInt();
    int lastEpoch = bytes.getInt();
    int databases = bytes.getInt();
    long rulesBytes = bytes.remaining() - restBytes(format, databases);
    if (format < FORMAT_OF_ALL_SLOTS
        || databases < 0
        || rulesBytes < 0
        || (rulesBytes > 0 && format < WITH_STAGING)) {
      return null;
    }
    List<Integer> spaces = new ArrayList<>(databases);
    for (int database = 0; database < databases; database++) {
      spaces.add(bytes.getInt());
    }
    int sumAt = row.length - Integer.BYTES;
    if (sum(row, sumAt) != bytes.getInt(sumAt)) {
      return null;
    }
    SlotSpan slots =
        format >= FORMAT_WITH_SLOTS ? new SlotSpan(bytes.getChar(), bytes.getChar()) : SlotSpan.ALL;
    return new CheckpointManifest(
        hashSeed,
        redoSequence,
        redoEpoch,
        lastEpoch,
        spaces,
        slots,
        format >= EXTENDED ? format : 0,
        rulesBytes == 0
            ? PlacementRules.NONE
            : PlacementRules.parse(
                new String(row, bytes.position(), (int) rulesBytes, StandardCharsets.US_ASCII)));
  }

  /// The bytes that follow the fixed fields.
  private static long restBytes(int format, int databases) {
    return (databases + (format >= FORMAT_WITH_SLOTS ? 2L : 1L)) * Integer.BYTES;
  }

  /// The checksum of the first `length` bytes.
  private static int sum(byte[] row, int length) {
    CRC32C crc = new CRC32C();
    crc.update(row, 0, length);
    return (int) crc.getValue();
  }
}
