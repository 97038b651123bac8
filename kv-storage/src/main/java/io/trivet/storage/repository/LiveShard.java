package io.trivet.storage.repository;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.pack.PackSource;
import io.trivet.storage.store.TierException;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The copy of a shard that its primary keeps open for one connection: the other side of the
/// command BACKUP.
///
/// Threads: one at a time.
public final class LiveShard implements ShardCopy, AutoCloseable {
  /// Longer than the primary itself waits for anything.
  public static final int TIMEOUT_MS = 120_000;

  /// Small, since an event loop of the primary copies each.
  private static final int PIECE_BYTES = 256 << 10;

  /// Pieces that are asked for together, so that distance costs little.
  private static final int PIECES = 4;

  private final int number;
  private final Connection primary;
  private @Nullable ImageManifest image;
  private long sequence;
  private long timeMs;
  private @Nullable FrameMark last;
  private @Nullable SlotSpan slots;

  /// A connection to the primary, which keeps the copy until it is closed.
  public interface Connection extends Closeable {
    /// The primary, for messages.
    String name();

    /// Sends a request without waiting for its reply; at most four are unanswered.
    void send(String... request) throws IOException;

    /// The elements of the next reply, numbers as text.
    ///
    /// @throws IOException also for an error reply
    List<Bytes> receive() throws IOException;

    /// Opens another connection to the same node.
    default Connection another() throws IOException {
      throw new IOException(name() + " has remote values, and this node has no tier-to");
    }

    /// The part of each request's duration that is distance, and no work of the primary.
    default long roundTripNs() {
      return 0;
    }

    /// May wait, to limit the rate.
    default void beforeTransfer(int bytes) throws IOException {}

    /// May wait, to let the primary rest.
    default void afterTransfer() throws IOException {}
  }

  @FunctionalInterface
  private interface ChunkRequest {
    void send(long position) throws IOException;
  }

  /// Takes ownership of the connection.
  public LiveShard(int number, Connection primary) {
    this.number = number;
    this.primary = primary;
  }

  /// Has all primaries make their images, in parallel.
  public static void openAll(List<LiveShard> shards) throws IOException {
    sendAll(shards, "OPEN");
    for (LiveShard shard : shards) {
      shard.image = ImageManifest.decode(ByteBuffer.wrap(shard.reply().array()));
    }
  }

  /// Has the digests of slots put into the log; returns their keys, or a negative number if they
  /// still wait and are to be asked for again.
  public long digest(int firstSlot, int lastSlot) throws IOException {
    return Long.parseLong(text(call("DIGEST", firstSlot, lastSlot)));
  }

  /// Fixes one backup point for all shards: none gets it before all hold their writes (ADR 0031).
  public static void cutAll(List<LiveShard> shards) throws IOException {
    if (shards.size() > 1) {
      sendAll(shards, "HOLD");
      for (LiveShard shard : shards) {
        shard.reply();
      }
    }
    sendAll(shards, "CUT");
    for (LiveShard shard : shards) {
      shard.receiveBackupPoint();
    }
  }

  private static void sendAll(List<LiveShard> shards, String subcommand) throws IOException {
    for (LiveShard shard : shards) {
      shard.send(subcommand);
    }
  }

  private void receiveBackupPoint() throws IOException {
    List<String> words = primary.receive().stream().map(LiveShard::text).toList();
    if (words.size() < 3) {
      throw new IOException(primary.name() + " did not return a backup point");
    }
    sequence = Long.parseLong(words.get(0));
    timeMs = Long.parseLong(words.get(1));
    last = words.get(2).isEmpty() ? null : FrameMark.parse(words.get(2));
    slots = words.size() > 3 ? SlotSpan.parse(words.get(3)) : null;
  }

  /// See [Connection#roundTripNs].
  public long roundTripNs() {
    return primary.roundTripNs();
  }

  /// The size of the checkpoint and the WAL together.
  public long bytes() {
    return image().totalBytes() + sequence - image().redoSequence();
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
  public void assumeSlots(@Nullable SlotSpan mapped) {
    if (slots == null) {
      slots = mapped;
    }
  }

  @Override
  public ImageManifest image() {
    return Objects.requireNonNull(image);
  }

  /// Of the cut.
  public long sequence() {
    return sequence;
  }

  /// Of the cut, on the primary's wall clock.
  public long timeMs() {
    return timeMs;
  }

  /// The frame that ends at the cut; null if the log has none.
  public @Nullable FrameMark last() {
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
  public InputStream file(int index, long from, long to) {
    return stream(from, to, at -> send("READ", index, at, Math.min(PIECE_BYTES, to - at)));
  }

  @Override
  public PackSource packSource() {
    return new LivePacks(primary);
  }

  @Override
  public byte[] read(PackInfo pack) throws IOException {
    primary.beforeTransfer(pack.bytes());
    byte[] content = LivePacks.read(primary, pack.id(), 0, pack.bytes());
    if (!Chunk.of(content).equals(pack.chunk())) {
      throw TierException.corrupt(pack.id().toString());
    }
    return content;
  }

  /// A chunk of a file, as the primary reads it.
  public Chunk sum(int file, int index) throws IOException {
    return new Chunk(text(call("SUM", file, index)));
  }

  /// Tells the primary that a backup was made of this.
  public void done() throws IOException {
    call("DONE");
  }

  @Override
  public void close() throws IOException {
    primary.close();
  }

  /// @param ask sends the request for the piece at a position
  private InputStream stream(long from, long to, ChunkRequest ask) {
    AtomicLong position = new AtomicLong(from);
    return new PieceStream(() -> {
      int bytes = Math.clamp(to - position.get(), 0, PIECES * PIECE_BYTES);
      return bytes == 0 ? null : pieces(position.getAndAdd(bytes), bytes, ask);
    });
  }

  private ByteBuffer pieces(long from, int bytes, ChunkRequest ask) throws IOException {
    primary.beforeTransfer(bytes);
    for (int at = 0; at < bytes; at += PIECE_BYTES) {
      ask.send(from + at);
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    while (all.hasRemaining()) {
      byte[] piece = reply().array();
      if (piece.length != Math.min(PIECE_BYTES, all.remaining())) {
        throw new IOException(
            "%s gives %d bytes at %d".formatted(primary.name(), piece.length, from));
      }
      all.put(piece);
    }
    primary.afterTransfer();
    return all.flip();
  }

  private Bytes call(Object... words) throws IOException {
    send(words);
    return reply();
  }

  private void send(Object... words) throws IOException {
    primary.send(
        Stream.concat(Stream.of("BACKUP"), Stream.of(words).map(String::valueOf))
            .toArray(String[]::new));
  }

  private Bytes reply() throws IOException {
    List<Bytes> reply = primary.receive();
    if (reply.size() != 1) {
      throw new IOException(primary.name() + " did not return data");
    }
    return reply.getFirst();
  }

  private static String text(Bytes bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8);
  }
}
