package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.repository.Chunk;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.PieceStream;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The copy of a shard that its primary keeps open for one connection: the other side of the
/// command BACKUP.
///
/// Threads: one at a time.
public final class LiveShard implements ShardCopy, AutoCloseable {
  /// Longer than the primary itself waits for anything.
  private static final int TIMEOUT_MS = 120_000;

  /// Small, since an event loop of the primary copies each.
  private static final int PIECE_BYTES = 256 << 10;

  /// Pieces that are asked for together, so that distance costs little.
  private static final int PIECES = 4;

  private final int number;
  private final ServerAddress address;
  private final RespClient client;
  private final Pace pace;
  private @Nullable ImageManifest image;
  private long sequence;
  private long timeMs;
  private @Nullable FrameMark last;
  private @Nullable SlotSpan slots;

  /// Connects.
  LiveShard(int number, ClientPort primary, Pace pace) throws IOException {
    this.number = number;
    this.address = primary.address();
    this.client = primary.connect(TIMEOUT_MS);
    this.pace = pace;
  }

  /// Has the primary make its image.
  LiveShard open() throws IOException {
    image = ImageManifest.decode(ByteBuffer.wrap(bytes(call("OPEN"))));
    return this;
  }

  /// Has the digests of slots put into the log; returns their keys, or a negative number if they
  /// still wait and are to be asked for again.
  long digest(int firstSlot, int lastSlot) throws IOException {
    return Long.parseLong(call("DIGEST", firstSlot, lastSlot).text());
  }

  /// No write begins there until [#cut].
  LiveShard hold() throws IOException {
    call("HOLD");
    return this;
  }

  /// Settles where the copy ends.
  LiveShard cut() throws IOException {
    if (!(call("CUT") instanceof RespValue.Array(List<RespValue> words))) {
      throw new IOException(address + " did not return a backup point");
    }
    sequence = Long.parseLong(words.get(0).text());
    timeMs = Long.parseLong(words.get(1).text());
    last = words.get(2).text().isEmpty() ? null : FrameMark.parse(words.get(2).text());
    slots = words.size() > 3 ? SlotSpan.parse(words.get(3).text()) : null;
    return this;
  }

  @Override
  public int number() {
    return number;
  }

  @Override
  public @Nullable SlotSpan slots() {
    return slots;
  }

  /// Takes the slots from the map, unless the primary has reported those that a split left it.
  void assumeSlots(@Nullable SlotSpan mapped) {
    if (slots == null) {
      slots = mapped;
    }
  }

  @Override
  public ImageManifest image() {
    return Objects.requireNonNull(image);
  }

  /// Of the cut.
  long sequence() {
    return sequence;
  }

  /// Of the cut, on the primary's wall clock.
  long timeMs() {
    return timeMs;
  }

  /// The frame that ends at the cut; null if the log has none.
  @Nullable FrameMark last() {
    return last;
  }

  @Override
  public InputStream frames() {
    return stream(image().redoSequence(), sequence, _ -> send("FRAMES", PIECE_BYTES));
  }

  @Override
  public InputStream file(int index) {
    return file(index, 0, image().files().get(index).bytes());
  }

  /// The bytes `[from, to)` of a file.
  InputStream file(int index, long from, long to) {
    return stream(from, to, at -> send("READ", index, at, Math.min(PIECE_BYTES, to - at)));
  }

  /// A chunk of a file, as the primary reads it.
  Chunk sum(int file, int index) throws IOException {
    return new Chunk(call("SUM", file, index).text());
  }

  /// Tells the primary that a backup was made of this.
  void done() throws IOException {
    call("DONE");
  }

  @Override
  public void close() throws IOException {
    client.close();
  }

  /// @param ask sends the request for the piece at a position
  private InputStream stream(long from, long to, LongConsumer ask) {
    AtomicLong position = new AtomicLong(from);
    return new PieceStream(() -> {
      int bytes = Math.clamp(to - position.get(), 0, PIECES * PIECE_BYTES);
      return bytes == 0 ? null : pieces(position.getAndAdd(bytes), bytes, ask);
    });
  }

  private ByteBuffer pieces(long from, int bytes, LongConsumer ask) throws IOException {
    pace.take(bytes);
    long startNs = pace.nowNs();
    for (int at = 0; at < bytes; at += PIECE_BYTES) {
      ask.accept(from + at);
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    while (all.hasRemaining()) {
      byte[] piece = bytes(reply());
      if (piece.length != Math.min(PIECE_BYTES, all.remaining())) {
        throw new IOException("%s gives %d bytes at %d".formatted(address, piece.length, from));
      }
      all.put(piece);
    }
    pace.restSince(startNs);
    return all.flip();
  }

  private RespValue call(Object... words) throws IOException {
    send(words);
    return reply();
  }

  private void send(Object... words) {
    client.send(
        Stream.concat(Stream.of("BACKUP"), Stream.of(words).map(String::valueOf))
            .toArray(String[]::new));
  }

  private RespValue reply() throws IOException {
    RespValue reply;
    try {
      client.flush();
      reply = client.read();
    } catch (IOException e) {
      throw new IOException(address + " has disconnected: " + e.getMessage(), e);
    }
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(address + " answers: " + message);
    }
    return reply;
  }

  private byte[] bytes(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Bulk(Bytes bytes)) {
      return bytes.array();
    }
    throw new IOException(address + " did not return data");
  }
}
