package io.trivet.storage.value;

import static io.trivet.storage.value.StoredRows.digest;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A stream against its model, with its rows and with what takes its changes back.
class StreamValueTest {

  @Test
  void holdsWhatTheModelHoldsAlsoInRowsAndAfterAnUndo() {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      StreamValue stream = StreamValue.create();
      stream.apply(new StreamChange.PutHead(StreamHead.NEW));
      StreamModel model = StreamModel.empty();
      StoredRows rows = new StoredRows();
      for (int round = 0; round < 40; round++) {
        StreamModel before = model;
        List<Runnable> undo = new ArrayList<>();
        for (int i = random.nextInt(12); i >= 0; i--) {
          StreamChange change =
              model.randomChange(random, () -> Bytes.of(new byte[random.nextInt(200)]));
          undo.add(stream.apply(change));
          model = model.after(change);
        }
        if (random.nextInt(3) == 0) {
          undo.reversed().forEach(Runnable::run);
          model = before;
        }
        assertThat(StreamModel.of(stream)).as("seed %d", seed).isEqualTo(model);
        assertRange(stream.entries(), model, model.someId(random), model.someId(random));
        stream.groups().values().forEach(StreamValueTest::assertIdleOrder);
        rows.store(stream);
        StreamValue read = (StreamValue) rows.read(ValueType.STREAM);
        assertThat(StreamModel.of(read)).as("seed %d", seed).isEqualTo(model);
        assertThat(read.size()).isEqualTo(stream.size());
        assertThat(rows.size()).isEqualTo(stream.rowCount() + stream.entries().blockCount());
      }
      List.copyOf(stream.groups().keySet())
          .forEach(name -> stream.apply(new StreamChange.RemoveGroup(name)));
      stream.apply(new StreamChange.Trim(StreamId.MAX));
      stream.apply(new StreamChange.TrimProduced(StreamId.MAX));
      StreamValue empty = StreamValue.create();
      if (stream.producers().idempotency() != null) {
        empty.apply(new StreamChange.PutIdempotency(Idempotency.DEFAULT));
        empty.markRowsStored();
      }
      rows.store(stream);
      assertThat(stream.heapBytes()).isEqualTo(empty.heapBytes());
    }
  }

  private static void assertIdleOrder(ConsumerGroup group) {
    List<PendingEntry> found = new ArrayList<>();
    group.longestIdleFirst().forEachRemaining(found::add);
    List<PendingEntry> expected = new ArrayList<>();
    group.released().forEach(entry -> expected.add(entry.asPending()));
    group.consumers().values().stream()
        .flatMap(consumer -> consumer.pending().values().stream())
        .sorted(
            Comparator.comparingLong(PendingEntry::deliveredAtMs).thenComparing(PendingEntry::id))
        .forEach(expected::add);
    assertThat(found).isEqualTo(expected).hasSize(group.owners().size());
  }

  @Test
  void releasedEntriesAndProducersAreCopiedAndDigested() {
    Bytes name = Bytes.utf8("a");
    StreamId id = new StreamId(1, 0);
    StreamValue stream = filled(1);
    stream.apply(new StreamChange.PutGroup(name, id, 1));
    Set<Long> digests = new HashSet<>(Set.of(digest(stream)));
    for (StreamChange change :
        List.of(
            new StreamChange.Release(name, List.of(new ReleasedEntry(id, 0, 1))),
            new StreamChange.Release(name, List.of(new ReleasedEntry(id, 1, 1))),
            new StreamChange.PutIdempotency(Idempotency.DEFAULT),
            new StreamChange.PutIdempotency(Idempotency.DEFAULT.afterDuplicate()),
            new StreamChange.PutProduced(new ProducedEntry(name, name, id)),
            new StreamChange.PutProduced(new ProducedEntry(name, name, StreamId.MAX)))) {
      assertThat(stream.hasExtendedState()).isFalse();
      Runnable undo = stream.apply(change);
      assertThat(stream.hasExtendedState()).isTrue();
      assertThat(digests.add(digest(stream))).as("%s", change).isTrue();
      assertThat(digest(stream.copy())).isEqualTo(digest(stream));
      undo.run();
    }
  }

  private static void assertRange(
      StreamEntries entries, StreamModel model, StreamId first, StreamId last) {
    List<StreamId> up = new ArrayList<>();
    List<StreamId> down = new ArrayList<>();
    entries.forEach(first, last, entry -> up.add(entry.id()));
    entries.forEachReverse(first, last, entry -> down.add(entry.id()));
    assertThat(up)
        .isEqualTo(
            model.entries().tailMap(first).keySet().stream()
                .filter(id -> !id.isAfter(last))
                .toList())
        .isEqualTo(down.reversed());
    assertThat(entries.contains(first)).isEqualTo(model.entries().containsKey(first));
  }

  @Test
  void anAppendAndATrimChangeOnlyTheirRows() {
    StreamValue stream = filled(100_000);
    assertThat(stream.entries().blockCount()).isEqualTo(1000);
    stream.markRowsStored();
    assertThat(stream.heapBytes()).isLessThan(15 * 100_000);
    append(stream, 100_001);
    stream.apply(new StreamChange.Trim(new StreamId(150, 0)));
    assertThat(stream.changedRowCount()).as("head, new, gone and cut block").isEqualTo(4);
  }

  @Test
  void aDamagedRowIsRefusedOrReadWithoutAnotherFailure() {
    Random random = new Random(1);
    List<byte[][]> rows = new ArrayList<>();
    StreamValue stream = filled(5);
    stream.apply(new StreamChange.PutGroup(Bytes.EMPTY, StreamId.MIN, 0));
    stream.changedRows((row, value) -> rows.add(new byte[][] {row, Objects.requireNonNull(value)}));
    int refused = 0;
    for (int i = 0; i < 3000; i++) {
      RowsDecoder decoder = new RowsDecoder(ValueType.STREAM);
      try {
        rows.forEach(row -> decoder.add(damaged(row[0], random), damaged(row[1], random)));
        assertThat(decoder.build().copy().size()).isPositive();
      } catch (CorruptValueException _) {
        refused++;
      }
    }
    assertThat(refused).isBetween(500, 2950);
  }

  private static byte[] damaged(byte[] whole, Random random) {
    byte[] bytes =
        Arrays.copyOf(whole, random.nextInt(20) == 0 ? random.nextInt(whole.length) : whole.length);
    if (bytes.length > 0 && random.nextInt(4) == 0) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return bytes;
  }

  private static StreamValue filled(int length) {
    StreamValue stream = StreamValue.create();
    for (int i = 1; i <= length; i++) {
      append(stream, i);
    }
    return stream;
  }

  private static void append(StreamValue stream, int number) {
    StreamEntry entry =
        new StreamEntry(
            new StreamId(number, 0), List.of(Bytes.utf8("temperature"), Bytes.utf8("21.5")));
    boolean beginsBlock = stream.entries().needsBlockFor(entry, EncodingLimits.defaults());
    stream.apply(new StreamChange.Append(entry, beginsBlock, number));
  }
}
