package io.trivet.storage.value;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A stream as rows.
///
/// ```
///  row                                value                    Persistent: never change.
///  0                                  last id | max deleted id | entries added u64
///  1 | base id                        a block (StreamBlock)
///  2 | length u32 | group             last delivered id | entries read u64
///  3 | length u32 | group | consumer  seen u64 | active u64
///  4 | length u32 | group | id        delivered u64 | deliveries u64 | consumer
///  5 | base id                        first id | last id | entries u32 | bytes u32 | CRC-32C u32
///  6 | length u32 | group | id        order u64 | deliveries u64
///  7                                  duration u32 | max size u32 | added u64 | duplicates u64
///  8 | length u32 | producer | iid    id
/// ```
///
/// An id is two u64; times are milliseconds since 1970. All is big-endian, so blocks lie in the
/// order of their ids, and a row comes behind those that it speaks of.
///
/// Kind 5 is the summary of a block, which only the checkpoint store has. The summaries lie
/// together, so that the index of a stream is read without its blocks.
///
/// Kinds 6 ([ReleasedEntry]), 7 ([Idempotency]) and 8 ([ProducedEntry]) need peer version 3.
public final class StreamRows {
  private static final byte HEAD = 0;
  private static final byte BLOCK = 1;
  private static final byte GROUP = 2;
  private static final byte CONSUMER = 3;
  private static final byte PENDING = 4;
  private static final byte SUMMARY = 5;
  private static final byte RELEASED = 6;
  private static final byte IDEMPOTENCY = 7;
  private static final byte PRODUCED = 8;
  private static final int TWO_NUMBERS = 2 * Long.BYTES;
  private static final int SUMMARY_BYTES = 2 * TWO_NUMBERS + 3 * Integer.BYTES;

  /// The name of the head's row.
  static final Bytes HEAD_ROW = Bytes.of(new byte[] {HEAD});

  /// The name of the row with the settings and counters of idempotent producers.
  static final Bytes IDEMPOTENCY_ROW = Bytes.of(new byte[] {IDEMPOTENCY});

  /// A name behind those of all blocks, and before all that follow them.
  static final Bytes BEHIND_BLOCKS = Bytes.of(new byte[] {GROUP});

  private StreamRows() {}

  static Bytes block(StreamId base) {
    return ofBlock(BLOCK, base);
  }

  static Bytes summary(StreamId base) {
    return ofBlock(SUMMARY, base);
  }

  private static Bytes ofBlock(byte kind, StreamId base) {
    return Bytes.of(put(ByteBuffer.allocate(1 + TWO_NUMBERS).put(kind), base).array());
  }

  /// What the names of all summaries begin with.
  public static byte[] summaryPrefix() {
    return new byte[] {SUMMARY};
  }

  /// The size of the block that the value of a summary describes; 0 if it is invalid.
  public static int blockBytes(byte[] summary) {
    return summary.length == SUMMARY_BYTES
        ? ByteBuffer.wrap(summary).getInt(2 * TWO_NUMBERS + Integer.BYTES)
        : 0;
  }

  public static boolean isBlock(byte[] row) {
    return row.length > 0 && row[0] == BLOCK;
  }

  static boolean isSummary(byte[] row) {
    return row.length > 0 && row[0] == SUMMARY;
  }

  /// The base in the name of a block or a summary.
  static StreamId base(byte[] row) {
    return id(ByteBuffer.wrap(row, 1, TWO_NUMBERS));
  }

  static Bytes group(Bytes group) {
    return Bytes.of(inGroup(GROUP, group, 0).array());
  }

  static Bytes consumer(Bytes group, Bytes consumer) {
    return Bytes.of(inGroup(CONSUMER, group, consumer.length()).put(consumer.array()).array());
  }

  static Bytes pending(Bytes group, StreamId id) {
    return Bytes.of(put(inGroup(PENDING, group, TWO_NUMBERS), id).array());
  }

  static Bytes released(Bytes group, StreamId id) {
    return Bytes.of(put(inGroup(RELEASED, group, TWO_NUMBERS), id).array());
  }

  static Bytes produced(ProducedEntry entry) {
    Bytes iid = entry.idempotentId();
    return Bytes.of(inGroup(PRODUCED, entry.producer(), iid.length()).put(iid.array()).array());
  }

  private static ByteBuffer inGroup(byte kind, Bytes group, int moreBytes) {
    ByteBuffer row = ByteBuffer.allocate(1 + Integer.BYTES + group.length() + moreBytes);
    return row.put(kind).putInt(group.length()).put(group.array());
  }

  /// Shows the names of all rows of a stream that exists, each behind those that it speaks of.
  ///
  /// @param ofBlock the row that stands for the block with a base: its own or its summary
  static void forEachName(
      StreamValue stream, Function<StreamId, Bytes> ofBlock, Consumer<Bytes> visitor) {
    visitor.accept(HEAD_ROW);
    stream.entries().blocks().keySet().forEach(base -> visitor.accept(ofBlock.apply(base)));
    for (ConsumerGroup group : stream.groups().values()) {
      visitor.accept(group(group.name()));
      group.consumers().keySet().forEach(name -> visitor.accept(consumer(group.name(), name)));
      for (StreamId id : group.owners().keySet()) {
        visitor.accept(pendingOrReleased(group, id));
      }
    }
    if (stream.producers().idempotency() != null) {
      visitor.accept(IDEMPOTENCY_ROW);
    }
    stream.producers().all().forEach(entry -> visitor.accept(produced(entry)));
  }

  /// The row that follows an existing one in [#forEachName], with blocks; null after the last.
  static @Nullable Bytes next(StreamValue stream, Bytes name) {
    ByteBuffer row = ByteBuffer.wrap(name.array());
    byte kind = row.get();
    StreamProducers producers = stream.producers();
    return switch (kind) {
      case HEAD, BLOCK -> {
        StreamId base = stream.entries().blocks().higherKey(kind == HEAD ? StreamId.MIN : id(row));
        yield base != null
            ? block(base)
            : groupOrProducers(stream, stream.groups().ceilingKey(Bytes.EMPTY));
      }
      case IDEMPOTENCY -> firstProduced(producers);
      case PRODUCED -> producedAfter(producers, row);
      default -> {
        Bytes group = bytes(row, row.getInt());
        Bytes next = nextInGroup(Objects.requireNonNull(stream.groups().get(group)), kind, row);
        yield next != null ? next : groupOrProducers(stream, stream.groups().higherKey(group));
      }
    };
  }

  private static @Nullable Bytes nextInGroup(ConsumerGroup group, byte kind, ByteBuffer row) {
    StreamId id;
    if (kind == GROUP || kind == CONSUMER) {
      Bytes consumer =
          kind == GROUP
              ? group.consumers().ceilingKey(Bytes.EMPTY)
              : group.consumers().higherKey(rest(row));
      if (consumer != null) {
        return consumer(group.name(), consumer);
      }
      id = group.owners().ceilingKey(StreamId.MIN);
    } else {
      id = group.owners().higherKey(id(row));
    }
    return id == null ? null : pendingOrReleased(group, id);
  }

  private static Bytes pendingOrReleased(ConsumerGroup group, StreamId id) {
    return group.isReleased(id) ? released(group.name(), id) : pending(group.name(), id);
  }

  private static @Nullable Bytes groupOrProducers(StreamValue stream, @Nullable Bytes group) {
    if (group != null) {
      return group(group);
    }
    return stream.producers().idempotency() != null
        ? IDEMPOTENCY_ROW
        : firstProduced(stream.producers());
  }

  private static @Nullable Bytes producedAfter(StreamProducers producers, ByteBuffer row) {
    ProducedEntry entry = producers.find(bytes(row, row.getInt()), rest(row));
    ProducedEntry next = producers.all().higher(Objects.requireNonNull(entry));
    return next == null ? null : produced(next);
  }

  private static @Nullable Bytes firstProduced(StreamProducers producers) {
    return producers.all().isEmpty() ? null : produced(producers.all().first());
  }

  /// A superset of the names of its rows and summaries, in order. They are rarely needed, so most
  /// are encoded lazily, without the slot's lock.
  static Stream<byte[]> sortedNames(StreamValue stream) {
    List<Stream<Bytes>> names = new ArrayList<>();
    names.add(Stream.of(HEAD_ROW, IDEMPOTENCY_ROW));
    names.add(
        List.copyOf(stream.entries().blocks().keySet()).stream()
            .flatMap(base -> Stream.of(block(base), summary(base))));
    names.add(List.copyOf(stream.producers().all()).stream().map(StreamRows::produced));
    stream
        .groups()
        .forEach((name, group) -> {
          names.add(Stream.of(group(name)));
          names.add(List.copyOf(group.consumers().values()).stream().map(StreamConsumer::row));
          names.add(
              List.copyOf(group.owners().keySet()).stream()
                  .flatMap(id -> Stream.of(pending(name, id), released(name, id))));
        });
    return names.stream().flatMap(some -> some.map(Bytes::array)).sorted(Arrays::compareUnsigned);
  }

  /// The value of a row; null if the stream has none of that name.
  static byte @Nullable [] valueOf(StreamValue stream, Bytes name) {
    ByteBuffer row = ByteBuffer.wrap(name.array());
    byte kind = row.get();
    if (kind == HEAD) {
      StreamHead head = stream.head();
      ByteBuffer value = ByteBuffer.allocate(2 * TWO_NUMBERS + Long.BYTES);
      return put(put(value, head.lastId()), head.maxDeletedId())
          .putLong(head.entriesAdded())
          .array();
    }
    if (kind == BLOCK || kind == SUMMARY) {
      IndexedBlock block = stream.entries().blocks().get(id(row));
      if (block == null) {
        return null;
      }
      return kind == BLOCK ? block.content().rowValue() : value(block.summary());
    }
    if (kind == IDEMPOTENCY) {
      Idempotency idempotency = stream.producers().idempotency();
      return idempotency == null ? null : value(idempotency);
    }
    if (kind == PRODUCED) {
      ProducedEntry entry = stream.producers().find(bytes(row, row.getInt()), rest(row));
      return entry == null ? null : put(ByteBuffer.allocate(TWO_NUMBERS), entry.id()).array();
    }
    ConsumerGroup group = stream.groups().get(bytes(row, row.getInt()));
    return group == null ? null : valueOf(group, kind, row);
  }

  private static byte @Nullable [] valueOf(ConsumerGroup group, byte kind, ByteBuffer row) {
    if (kind == GROUP) {
      ByteBuffer value = ByteBuffer.allocate(TWO_NUMBERS + Long.BYTES);
      return put(value, group.lastDeliveredId()).putLong(group.entriesRead()).array();
    }
    if (kind == CONSUMER) {
      StreamConsumer consumer = group.consumers().get(rest(row));
      return consumer == null
          ? null
          : value(consumer.seenAtMs(), consumer.activeAtMs(), Bytes.EMPTY);
    }
    StreamId id = id(row);
    ReleasedEntry released = group.findReleased(id);
    if (kind == RELEASED) {
      return released == null ? null : value(released.order(), released.deliveries(), Bytes.EMPTY);
    }
    StreamConsumer owner = group.owners().get(id);
    PendingEntry entry = group.pending(id);
    return owner == null || entry == null || released != null
        ? null
        : value(entry.deliveredAtMs(), entry.deliveries(), owner.name());
  }

  private static byte[] value(Idempotency idempotency) {
    return ByteBuffer.allocate(2 * Integer.BYTES + TWO_NUMBERS)
        .putInt(idempotency.durationSeconds())
        .putInt(idempotency.maxSize())
        .putLong(idempotency.added())
        .putLong(idempotency.duplicates())
        .array();
  }

  private static byte[] value(BlockSummary summary) {
    return put(put(ByteBuffer.allocate(SUMMARY_BYTES), summary.firstId()), summary.lastId())
        .putInt(summary.count())
        .putInt(summary.bytes())
        .putInt(summary.checksum())
        .array();
  }

  private static byte[] value(long first, long second, Bytes rest) {
    ByteBuffer value = ByteBuffer.allocate(TWO_NUMBERS + rest.length());
    return value.putLong(first).putLong(second).put(rest.array()).array();
  }

  /// Gives a stream the part that a row holds; the value of a block is taken over.
  ///
  /// @throws CorruptValueException if that is no such row, or it comes too early or twice
  static void add(StreamValue stream, byte[] name, byte[] content) {
    int before = stream.size();
    ByteBuffer row = ByteBuffer.wrap(name);
    ByteBuffer value = ByteBuffer.wrap(content);
    try {
      byte kind = row.get();
      if ((kind == HEAD) != (before == 0)) {
        throw new CorruptValueException("stream row " + kind + " behind " + before + " elements");
      }
      if (kind == BLOCK) {
        stream.entries().append(new IndexedBlock(StreamBlock.ofRow(id(row), content)));
        value.position(content.length);
      } else {
        stream.apply(change(kind, row, value));
      }
    } catch (BufferUnderflowException _) {
      throw new CorruptValueException("stream row that ends early");
    }
    if (stream.size() == before || row.hasRemaining() || value.hasRemaining()) {
      throw new CorruptValueException("stream row " + name[0] + " that is no new part");
    }
  }

  /// Gives a stream the cold block of a summary, unless it has that block with its entries.
  ///
  /// @throws CorruptValueException if that is no such row, or not the summary of that block
  static void addSummary(StreamValue stream, byte[] name, byte[] content) {
    if (name.length != 1 + TWO_NUMBERS || content.length != SUMMARY_BYTES || stream.size() == 0) {
      throw new CorruptValueException("summary of a stream block in " + content.length + " bytes");
    }
    StreamId base = base(name);
    ByteBuffer value = ByteBuffer.wrap(content);
    StreamId first = id(value);
    BlockSummary summary =
        new BlockSummary(
            first.equals(base) ? base : first,
            id(value),
            value.getInt(),
            value.getInt(),
            value.getInt());
    IndexedBlock read = stream.entries().blockOf(base);
    if (!first.isWithin(base, summary.lastId())
        || summary.count() <= 0
        || summary.bytes() < summary.count()
        || (read != null && !read.summary().equals(summary))) {
      throw new CorruptValueException("summary that is not that of stream block " + base);
    }
    if (read == null) {
      stream.entries().appendCold(new IndexedBlock(base, summary));
    }
  }

  /// The change that adds what a row holds, unless that is a block or a summary.
  public static StreamChange change(byte[] name, byte[] content) {
    ByteBuffer row = ByteBuffer.wrap(name);
    return change(row.get(), row, ByteBuffer.wrap(content));
  }

  private static StreamChange change(byte kind, ByteBuffer row, ByteBuffer value) {
    if (kind == HEAD) {
      return new StreamChange.PutHead(new StreamHead(id(value), id(value), value.getLong()));
    }
    if (kind == IDEMPOTENCY) {
      return new StreamChange.PutIdempotency(
          new Idempotency(value.getInt(), value.getInt(), value.getLong(), value.getLong()));
    }
    if (kind == PRODUCED) {
      return new StreamChange.PutProduced(
          new ProducedEntry(bytes(row, row.getInt()), rest(row), id(value)));
    }
    Bytes group = bytes(row, row.getInt());
    return switch (kind) {
      case GROUP -> new StreamChange.PutGroup(group, id(value), value.getLong());
      case CONSUMER ->
          new StreamChange.PutConsumer(group, rest(row), value.getLong(), value.getLong());
      case PENDING -> {
        PendingEntry entry = new PendingEntry(id(row), value.getLong(), value.getLong());
        yield new StreamChange.PutPending(group, rest(value), List.of(entry));
      }
      case RELEASED ->
          new StreamChange.Release(
              group, List.of(new ReleasedEntry(id(row), value.getLong(), value.getLong())));
      default -> throw new CorruptValueException("stream row of kind " + kind);
    };
  }

  private static ByteBuffer put(ByteBuffer target, StreamId id) {
    return target.putLong(id.ms()).putLong(id.sequence());
  }

  private static StreamId id(ByteBuffer source) {
    return new StreamId(source.getLong(), source.getLong());
  }

  private static Bytes rest(ByteBuffer source) {
    return bytes(source, source.remaining());
  }

  private static Bytes bytes(ByteBuffer source, int length) {
    if (length < 0 || length > source.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    source.get(bytes);
    return Bytes.of(bytes);
  }
}
