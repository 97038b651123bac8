package io.trivet.server.link.reader;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.KeyOwnership;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Keeps the chunks of one shard's staged values in files, until a transaction adopts them (ADR
/// 0115).
final class StagedSpool implements Closeable {
  private record Value(Path file, ShardReader.Resume begun) {}

  private final Path directory;
  private final KeyScope scope;
  private final Map<Bytes, Value> values = new HashMap<>();
  private final List<Path> garbage = new ArrayList<>();

  StagedSpool(Path directory, KeyScope scope) {
    this.directory = directory;
    this.scope = scope;
  }

  /// Applies an effect on a staged value. A value whose beginning was not read is no longer needed.
  ///
  /// @param frame where the effect's frame starts
  void apply(EffectRecord effect, ShardReader.Resume frame) throws IOException {
    switch (effect) {
      case EffectRecord.AppendChunk append -> append(effect.key(), append.chunk(), frame);
      case EffectRecord.PutRange range -> {
        long block = range.offset() / ChunkCell.BLOCK_BYTES;
        List<ChunkCell> cells = List.of(new ChunkCell(block, Bytes.EMPTY, range.value(), 0));
        append(effect.key(), new ValueChunk(ValueType.STRING, 0, 0, block, cells).encode(), frame);
      }
      default -> forget(effect.key());
    }
  }

  private void append(Bytes name, Bytes chunk, ShardReader.Resume frame) throws IOException {
    DatabaseKey target = StagedValues.targetOf(name);
    if (!values.containsKey(name)
        && scope.contains(target.database(), target.key())
        && ValueChunk.decode(chunk).position() == 0) {
      values.put(name, new Value(Files.createTempFile(directory, "staged-", ""), frame));
    }
    Value value = values.get(name);
    if (value != null) {
      byte[] entry =
          ByteBuffer.allocate(Integer.BYTES + chunk.length())
              .putInt(chunk.length())
              .put(chunk.array())
              .array();
      Files.write(value.file, entry, StandardOpenOption.APPEND);
    }
  }

  private void forget(Bytes name) {
    Value value = values.remove(name);
    if (value != null) {
      garbage.add(value.file);
    }
  }

  /// Forgets the values that a split has given to the other shard, where no transaction adopts
  /// them.
  void keepOnly(KeyOwnership keys) {
    List.copyOf(values.keySet()).stream().filter(name -> !keys.owns(name)).forEach(this::forget);
  }

  /// The effects that build a value; valid until [#deleteGarbage].
  StoredValue.Parts<EffectRecord> effectsOf(Bytes name, long expiresAtMs) throws IOException {
    Value value = values.get(name);
    if (value == null) {
      throw BrokenLinkException.needsReseed("a transaction uses a large value that the WAL lacks");
    }
    return sink -> {
      ValueEffects effects = ValueEffects.replacing(sink);
      try (DataInputStream in =
          new DataInputStream(new BufferedInputStream(Files.newInputStream(value.file)))) {
        for (long left = Files.size(value.file); left > 0; ) {
          byte[] chunk = new byte[in.readInt()];
          in.readFully(chunk);
          left -= Integer.BYTES + chunk.length;
          effects.add(ValueChunk.decode(Bytes.of(chunk)));
        }
      }
      effects.end(expiresAtMs);
    };
  }

  /// Where each existing value begins.
  Stream<ShardReader.Resume> beginnings() {
    return values.values().stream().map(Value::begun);
  }

  /// Deletes the files of the values that no longer exist.
  void deleteGarbage() throws IOException {
    while (!garbage.isEmpty()) {
      Files.deleteIfExists(garbage.removeLast());
    }
  }

  @Override
  public void close() throws IOException {
    List.copyOf(values.keySet()).forEach(this::forget);
    deleteGarbage();
  }
}
