package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.KeyspaceModel.Held;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.upkeep.StagingSweep;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamCursor;
import io.trivet.storage.value.StreamModel;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Copies values of database 0 to other keys as staged values, one frame per step (ADR 0115). A
/// copy continues after a restart or a rollback that has kept its frames, as a prepared transaction
/// does.
final class StagedCopies {

  private static final Bytes STREAM = PageEviction.STREAM;

  private static final Bytes STRING = Bytes.utf8("staged string");

  /// The types of the values that were adopted.
  final Set<ValueType> adopted = EnumSet.noneOf(ValueType.class);

  int continued;
  int abandoned;

  private final SplittableRandom random;
  private final boolean hasStreams;
  private final List<ValueChunk> chunks = new ArrayList<>();
  private @Nullable Held value;
  private DatabaseKey target;
  private Bytes name;
  private int staged;
  private int minChunks = 1;

  /// @param hasStreams whether it stages random streams instead
  StagedCopies(long seed, boolean hasStreams) {
    this.hasStreams = hasStreams;
    this.random = new SplittableRandom(seed);
  }

  /// Divides even small collections into several chunks; returns this.
  StagedCopies inSeveralChunks() {
    minChunks = 3;
    return this;
  }

  /// Returns the sequence of its frame, or 0.
  long step(OwnedTxn txn, KeyspaceModel model, ColdReader cold, long nowMs) throws IOException {
    txn.keyspace().room((_, _) -> true); // in place of the limit of the recovery
    while (true) {
      List<ColdKey> missed;
      txn.begin(0, nowMs);
      try {
        work(txn, model);
        return txn.commit();
      } catch (ColdMissException miss) {
        txn.breakOff(miss);
        missed = miss.keys();
      } catch (SlotDroppedException _) {
        value = null;
        return 0;
      } finally {
        txn.commit();
        txn.unlock();
      }
      cold.loadNow(missed);
    }
  }

  private void work(OwnedTxn txn, KeyspaceModel model) {
    if (value == null) {
      begin(txn, model);
      return;
    }
    txn.lock(Slot.of(name.array()));
    if (staged < chunks.size()) {
      new StagedValues(txn).append(name, chunks.get(staged));
      staged++;
      return;
    }
    txn.keepUndo();
    new StagedValues(txn).adopt(name, value.expiresAtMs());
    Object content =
        value.value() instanceof StreamModel stream ? edit(txn, stream) : value.value();
    if (random.nextInt(3) == 0) {
      txn.takeBack();
    } else {
      model.put(0, target.key(), content, value.expiresAtMs());
      adopted.add(chunks.getFirst().type());
      value = null;
    }
  }

  /// Changes a stream in the frame that adopts it.
  private StreamModel edit(OwnedTxn txn, StreamModel stream) {
    StreamChange change =
        random.nextBoolean()
            ? new StreamChange.Remove(stream.someId(random))
            : stream.randomChange(random, () -> STRING);
    txn.edit(CollectionType.STREAM, STREAM).apply(change);
    return stream.after(change);
  }

  private void begin(OwnedTxn txn, KeyspaceModel model) {
    Bytes source = PagedEdits.KEYS.get(random.nextInt(PagedEdits.KEYS.size()));
    chunks.clear();
    staged = 0;
    txn.inspect();
    txn.lock(Slot.of(source.array()));
    if (hasStreams) {
      beginStream();
    } else if (txn.exists(source) && new ChunkReader(txn, source).isCopyable()) {
      ChunkReader reader = new ChunkReader(txn, source);
      for (long at = 0; at < reader.cellCount(); at = chunks.getLast().end()) {
        long to = Math.min(reader.cellCount(), at + Math.ceilDiv(reader.cellCount(), minChunks));
        chunks.add(reader.read(at, to, random.nextInt(1, 4000)));
      }
      value = model.get(0, source);
      target = new DatabaseKey(0, source);
    } else {
      beginString();
    }
    name = new StagedValues(txn).newName(target);
  }

  private void beginStream() {
    StreamValue stream = StreamValue.create();
    StreamModel model = StreamModel.empty();
    Bytes content = Bytes.of(new byte[random.nextInt(4) == 0 ? 6000 : 10]);
    for (int i = 0; i < 80; i++) {
      StreamChange change = model.randomChange(random, () -> content);
      stream.apply(change);
      model = model.after(change);
    }
    StreamCursor cursor = new StreamCursor();
    for (long at = 0; at < stream.rowCount(); at = chunks.getLast().end()) {
      chunks.add(cursor.read(stream, at, stream.rowCount(), random.nextInt(1, 2000), _ -> {}));
    }
    value = new Held(model, KeyspaceTxn.NEVER);
    target = new DatabaseKey(0, STREAM);
  }

  private void beginString() {
    byte[] bytes = new byte[ChunkCell.BLOCK_BYTES + random.nextInt(1, 100)];
    random.nextBytes(bytes);
    for (int block = 0; block < 2; block++) {
      int from = block * ChunkCell.BLOCK_BYTES;
      Bytes content =
          Bytes.copyOf(bytes, from, Math.min(bytes.length, from + ChunkCell.BLOCK_BYTES));
      chunks.add(
          new ValueChunk(
              ValueType.STRING,
              0,
              0,
              block,
              List.of(new ChunkCell(block, Bytes.EMPTY, content, 0))));
    }
    value = new Held(Bytes.of(bytes), KeyspaceTxn.NEVER);
    target = new DatabaseKey(0, STRING);
  }

  /// Sweeps as a new primary does, whose WAL may have lost frames.
  void recovered(OwnedTxn txn, GroupLog log, ColdReader cold, Clock clock, boolean hasAllFrames) {
    boolean continues =
        value != null
            && staged > 0
            && hasAllFrames
            && random.nextInt(4) > 0
            && txn.keyspace().droppedSlots().kept().contains(Slot.of(name.array()));
    continued += continues ? 1 : 0;
    abandoned += !continues && StagedValues.count(txn.keyspace()) > 0 ? 1 : 0;
    value = continues ? value : null;
    Reservation held =
        txn.keyspace()
            .reservations()
            .restore(continues ? Claims.of(target, LockMode.EXCLUSIVE) : new Claims());
    new StagingSweep(txn, log, cold, clock).step();
    held.release();
    assertThat(StagedValues.count(txn.keyspace())).isEqualTo(continues ? 1 : 0);
  }
}
