package io.trivet.server.backup;

import io.trivet.server.view.BackupControl;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.member.Storage;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.FrameMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The copy that one client takes of a primary: an image, and the log from there to a cut.
///
/// Threads: that of the copy; [#abandon] and [#isVoid] any.
final class OpenCopy implements BackupControl.Copy, AutoCloseable {
  /// Why a copy whose image is void ends.
  static final String NO_SPACE =
      "the disk has no space for the checkpoint copy and the WAL after it";

  private static final long COMMIT_MS = 10_000;

  /// A digest goes on while writes may; a pause or a lack of copies must not keep it for ever.
  private static final long DIGEST_STANDSTILL_MS = 60_000;

  private static final int SUM_BUFFER_BYTES = 64 << 10;

  private record Digests(int firstSlot, int lastSlot, Verification work) {}

  private final long client;
  private final MemberBackups member;
  private final Primacy primacy;
  private final Storage storage;
  private final int epoch;
  private volatile @Nullable ImageSource image;
  private @Nullable Digests digests;
  private @Nullable LogTap tap;
  private BackupControl.@Nullable Cut cut;
  private boolean isHolding;
  private volatile boolean isAbandoned;

  OpenCopy(long client, MemberBackups member, Primacy primacy) {
    this.client = client;
    this.member = member;
    this.primacy = primacy;
    this.storage = primacy.storage();
    this.epoch = primacy.epoch();
  }

  /// The log is kept however far it grows: the disk's reserve makes the image void in time.
  @Override
  public ImageManifest open() throws IOException {
    requireUsable();
    ImageSource made = ImageSource.make(storage, new SecureRandom(), Long.MAX_VALUE);
    image = made;
    member.sums().keepOnly(made.manifest());
    return made.manifest();
  }

  @Override
  public long digest(int firstSlot, int lastSlot) throws IOException {
    requireUsable();
    Verification work = digests(firstSlot, lastSlot);
    long before = storage.digestProgress(); // it may wait behind a long VERIFY
    primacy.await(epoch, DIGEST_STANDSTILL_MS, () -> isAbandoned || !work.isActive());
    requireUsable();
    if (storage.digestProgress() != before && work.isActive()) {
      return STILL_WAITING;
    }
    dropDigests();
    if (!work.isDone()) {
      String why = Objects.requireNonNullElse(work.failure(), "this primary writes nothing now");
      throw new IOException("no digests: " + why);
    }
    return work.keys();
  }

  /// Those that are asked for again keep their place in the queue.
  private Verification digests(int firstSlot, int lastSlot) {
    Digests asked = digests;
    if (asked == null || asked.firstSlot != firstSlot || asked.lastSlot != lastSlot) {
      dropDigests();
      asked = new Digests(firstSlot, lastSlot, storage.verify(firstSlot, lastSlot));
      digests = asked;
    }
    return asked.work;
  }

  private void dropDigests() {
    if (digests != null) {
      digests.work.cancel();
      digests = null;
    }
  }

  @Override
  public void hold() throws IOException {
    requireUsable();
    member.hold().begin(client);
    isHolding = true;
  }

  @Override
  public BackupControl.Cut cut() throws IOException {
    Primacy.End end = primacy.end();
    long timeMs = primacy.clock().wallMs(); // no frame before the end is younger
    if (isHolding && !member.hold().end(client)) {
      throw new IOException("fixing the backup point took more than " + WriteHold.MOST_MS + " ms");
    }
    isHolding = false;
    long from = image().manifest().redoSequence();
    boolean isConfirmed =
        primacy.await(epoch, COMMIT_MS, () -> isAbandoned || primacy.isConfirmed(end));
    requireUsable();
    if (!isConfirmed || tap != null) {
      throw new IOException(
          isConfirmed
              ? "it already has a backup point"
              : "the backup point was not committed in time");
    }
    tap = new LogTap(storage, epoch, from);
    FrameMark last = LogTap.frameEndingAt(storage, epoch, end.sequence());
    cut =
        new BackupControl.Cut(
            end.sequence(), timeMs, last, storage.keyspace().droppedSlots().kept());
    return cut;
  }

  @Override
  public byte[] frames(int mostBytes) throws IOException {
    long end = madeCut().sequence();
    LogTap frames = Objects.requireNonNull(tap);
    byte[] bytes = frames.take(end, mostBytes);
    if (frames.position() == end) {
      image().releaseLog();
    }
    return bytes;
  }

  @Override
  public Chunk sum(int file, int index) throws IOException {
    ImageFile named = file(file);
    Chunk known = member.sums().of(named, index);
    if (known != null) {
      return known;
    }
    long from = (long) index * Chunk.BYTES;
    if (from >= named.bytes()) {
      throw new IOException("%s has no chunk %d".formatted(named.name(), index));
    }
    MessageDigest digest = Chunk.newDigest();
    ByteBuffer buffer = ByteBuffer.allocate(SUM_BUFFER_BYTES);
    long to = Math.min(from + Chunk.BYTES, named.bytes());
    for (long at = from; at < to; at += SUM_BUFFER_BYTES) {
      image().read(file, at, buffer.clear());
      digest.update(buffer.flip());
    }
    Chunk chunk = Chunk.of(digest);
    member.sums().note(named, index, chunk);
    return chunk;
  }

  @Override
  public byte[] read(int file, long offset, int mostBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file(file).bytes() - offset, 0, mostBytes));
    image().read(file, offset, bytes);
    return bytes.array();
  }

  @Override
  public void done() throws IOException {
    member.backedUp(madeCut().timeMs());
  }

  /// Whether its image is of no use any more, and only takes space.
  boolean isVoid() {
    ImageSource made = image;
    return made != null && made.isVoid();
  }

  /// Nobody wants it any more: what waits ends soon.
  void abandon() {
    isAbandoned = true;
  }

  @Override
  public void close() throws IOException {
    dropDigests();
    member.hold().end(client);
    try (ImageSource _ = image;
        LogTap _ = tap) {
      abandon();
    }
  }

  private void requireUsable() throws IOException {
    if (isVoid()) {
      throw new IOException(NO_SPACE);
    }
    if (isAbandoned || !primacy.leads(epoch)) {
      throw new IOException("this member is not the primary any more");
    }
  }

  private ImageSource image() throws IOException {
    ImageSource made = image;
    if (made == null) {
      throw new IOException("it has no checkpoint copy");
    }
    if (made.isVoid()) {
      throw new IOException(NO_SPACE);
    }
    return made;
  }

  private ImageFile file(int index) throws IOException {
    List<ImageFile> files = image().manifest().files();
    if (index >= files.size()) {
      throw new IOException("the checkpoint copy has no file " + index);
    }
    return files.get(index);
  }

  private BackupControl.Cut madeCut() throws IOException {
    BackupControl.Cut made = cut;
    if (made == null) {
      throw new IOException("it has no backup point yet");
    }
    return made;
  }
}
