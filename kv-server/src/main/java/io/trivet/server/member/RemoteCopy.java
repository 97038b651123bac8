package io.trivet.server.member;

import io.trivet.server.forward.PrimaryClient;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.repository.PieceStream;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The checkpoint and WAL that the primary of a shard keeps open for this node, through BACKUP.
///
/// Threads: one that may block.
final class RemoteCopy implements AutoCloseable {
  /// Longer than the primary waits for anything.
  private static final long TIMEOUT_MS = 120_000;

  private static final long POLL_MS = 100;

  /// Small, because event loops copy each chunk.
  private static final int CHUNK_BYTES = 256 << 10;

  /// Runs before each reply and during long waits, and throws to abort the transfer.
  @FunctionalInterface
  interface Guard {
    void check() throws IOException;
  }

  private final ShardFacts shard;
  private final PrimaryClient primary;
  private final Guard guard;
  private @Nullable Future<List<Bytes>> pending;
  private @Nullable ImageManifest image;
  private long endSequence;

  RemoteCopy(ShardFacts shard, PrimaryClient primary, Guard guard) {
    this.shard = shard;
    this.primary = primary;
    this.guard = guard;
  }

  /// Opens all copies and fixes one backup point for them (ADR 0031).
  static void openAll(List<RemoteCopy> copies) throws IOException {
    copies.forEach(copy -> copy.send("OPEN"));
    for (RemoteCopy copy : copies) {
      copy.image = ImageManifest.decode(ByteBuffer.wrap(copy.receive().getFirst().array()));
    }
    if (copies.size() > 1) {
      copies.forEach(copy -> copy.send("HOLD"));
      for (RemoteCopy copy : copies) {
        copy.receive();
      }
    }
    copies.forEach(copy -> copy.send("CUT"));
    for (RemoteCopy copy : copies) {
      copy.receiveBackupPoint();
    }
  }

  /// A primary names its slots if it has taken part in a split.
  private void receiveBackupPoint() throws IOException {
    List<Bytes> reply = receive();
    endSequence = Long.parseLong(reply.getFirst().toString());
    if (reply.size() > 3 && !SlotSpan.parse(reply.get(3).toString()).equals(slots())) {
      throw new IOException("shard %d is being split. Try again".formatted(number()));
    }
  }

  int number() {
    return shard.number();
  }

  /// The size of the checkpoint and the WAL together.
  long bytes() {
    ImageManifest opened = Objects.requireNonNull(image);
    return opened.totalBytes() + endSequence - opened.redoSequence();
  }

  /// Downloads the copy into a new directory, and replays it up to the backup point.
  Snapshot fetch(Path directory, SnapshotSettings settings) throws IOException {
    ImageManifest opened = Objects.requireNonNull(image);
    Path files = Files.createDirectories(SnapshotMaker.imageFolder(directory));
    for (int i = 0; i < opened.files().size(); i++) {
      int index = i;
      ImageFile file = opened.files().get(index);
      Files.copy(
          stream(file.bytes(), at -> send("READ", index, at, CHUNK_BYTES)),
          files.resolve(file.name()));
    }
    try (SnapshotMaker maker = SnapshotMaker.begin(directory, opened, settings)) {
      InputStream frames =
          stream(endSequence - opened.redoSequence(), _ -> send("FRAMES", CHUNK_BYTES));
      maker.replay("the WAL of shard " + number(), frames, (_, _) -> true);
      maker.keepOnly(slots());
      return maker.finish();
    }
  }

  private SlotSpan slots() {
    return new SlotSpan(shard.range().first(), shard.range().last() + 1);
  }

  /// @param request asks for the chunk at an offset
  private InputStream stream(long bytes, LongConsumer request) {
    AtomicLong offset = new AtomicLong();
    return new PieceStream(() -> {
      if (offset.get() >= bytes) {
        return null;
      }
      request.accept(offset.get());
      Bytes chunk = receive().getFirst();
      if (chunk.isEmpty()) {
        throw new IOException("the copy of shard %d ends early".formatted(number()));
      }
      offset.addAndGet(chunk.length());
      return ByteBuffer.wrap(chunk.array());
    });
  }

  private void send(Object... arguments) {
    Stream<String> words =
        Stream.concat(Stream.of("BACKUP"), Stream.of(arguments).map(String::valueOf));
    pending = primary.send(Request.of(words.toArray(String[]::new)));
  }

  private List<Bytes> receive() throws IOException {
    for (long waitedMs = 0; waitedMs < TIMEOUT_MS; waitedMs += POLL_MS) {
      guard.check();
      try {
        return Objects.requireNonNull(pending).get(POLL_MS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // The guard decides whether to keep waiting.
      } catch (ExecutionException e) {
        throw new IOException(
            "shard %d: %s"
                .formatted(number(), Objects.requireNonNullElse(e.getCause(), e).getMessage()),
            e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the node is stopping", e);
      }
    }
    throw new IOException("the primary of shard %d does not answer".formatted(number()));
  }

  /// The primary releases its copy.
  @Override
  public void close() {
    primary.close();
  }
}
