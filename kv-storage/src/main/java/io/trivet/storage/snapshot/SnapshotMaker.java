package io.trivet.storage.snapshot;

import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.ImageMark;
import io.trivet.storage.member.SlotTrim;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.pack.PackCatalog;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.StoreFile;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Makes a [Snapshot] in a folder, as a standby would that nobody reads from.
///
/// From an image: put its files into [#imageFolder], [#begin], [#replay] the log from the image's
/// redo sequence on, [#finish]. Nothing expires meanwhile, and nothing is deleted for memory. After
/// a failure the folder is the caller's to delete.
///
/// Threads: one; every call blocks on the disk.
public final class SnapshotMaker implements AutoCloseable {

  private static final String WAY_OUT =
      "The file was already corrupt on the node: use an earlier backup, and check that"
          + " node's disk";

  private final Path folder;
  private final LogFollower follower;
  private final Clock clock;
  private long sequence;

  /// Says how far a log is replayed.
  @FunctionalInterface
  public interface Limit {
    /// Whether the frame belongs to the snapshot that ends at `sequence` and was made at this time.
    boolean includes(long sequence, long wallTimeMs);
  }

  private SnapshotMaker(Path folder, LogFollower follower, Clock clock) {
    this.folder = folder;
    this.follower = follower;
    this.clock = clock;
    this.sequence = follower.sequence();
  }

  /// Where the files of an image go, for a snapshot in `folder`. They must be durable for the
  /// snapshot to be; files that end with `.sst` or `.blob` are never changed, and may be hard
  /// links.
  public static Path imageFolder(Path folder) {
    return DataDirectory.incoming(folder);
  }

  /// Begins with the image that lies in [#imageFolder], and compares every checksum in its files.
  /// Digests in the log are no substitute: they do not read every block.
  ///
  /// @throws IOException if its files are damaged, or not those of the manifest
  public static SnapshotMaker begin(Path folder, ImageManifest image, SnapshotSettings settings)
      throws IOException {
    for (ImageFile file : image.files()) {
      StoreFile.check(imageFolder(folder).resolve(file.name()), WAY_OUT);
    }
    ImageMark mark =
        new ImageMark(image.id(), image.redoSequence(), image.endSequence(), image.epochs());
    return begin(folder, mark, settings);
  }

  static SnapshotMaker begin(Path folder, ImageMark mark, SnapshotSettings settings)
      throws IOException {
    CheckpointManifest stored = manifest(imageFolder(folder));
    if (stored.redoSequence() != mark.redoSequence()) {
      throw new IOException(
          "files of sequence %d in an image of sequence %d"
              .formatted(stored.redoSequence(), mark.redoSequence()));
    }
    mark.write(RealDisk.at(imageFolder(folder)));
    return open(folder, stored, settings);
  }

  /// A snapshot of a running storage, in `folder`, which is not there yet. Writes go on.
  ///
  /// @param committedSequence of that storage; the snapshot is as of what it says during the call
  /// @throws IOException also if the store shows frames of which nobody knows yet that they are
  ///   committed, as after the start of a member: a later call may succeed
  public static Snapshot ofRunning(
      Storage source, LongSupplier committedSequence, Path folder, SnapshotSettings settings)
      throws IOException {
    RealDisk.at(folder);
    CheckpointCopy copy = source.copyCheckpoint(imageFolder(folder), Long.MAX_VALUE);
    long sequence = committedSequence.getAsLong();
    ImageMark mark = new ImageMark(0, copy.redoSequence(), copy.endSequence(), copy.epochs());
    try (LogPin _ = copy.pin();
        SnapshotMaker maker = begin(folder, mark, settings.withPacks(source.tiering().reader()));
        LogReader frames = source.log().reader(copy.redoSequence(), LogFollower.BATCH_BYTES)) {
      for (int bytes; (bytes = frames.read(sequence)) > 0; maker.follower.apply()) {
        for (int at = 0; at < bytes; at += FrameDescriptor.length(frames.address() + at)) {
          maker.append(frames.address() + at);
        }
      }
      return maker.finish();
    }
  }

  /// A snapshot of all that the folder of a stopped member has, in `folder`, which is not there
  /// yet. The source stays as it is.
  ///
  /// @throws io.trivet.storage.disk.DirectoryLockedException if a node runs there
  public static Snapshot ofStopped(Path source, Path folder, SnapshotSettings settings)
      throws IOException {
    return ofStopped(source, folder, settings, _ -> null);
  }

  /// Opens the packs at a `tier-to`.
  @FunctionalInterface
  public interface PackLocator {
    @Nullable PackReader at(String location) throws IOException;
  }

  /// The same for a member that may have remote values.
  public static Snapshot ofStopped(
      Path source, Path folder, SnapshotSettings settings, PackLocator locator) throws IOException {
    DataDirectory.copy(source, folder);
    CheckpointManifest stored;
    PackReader packs;
    try (CheckpointStore opened =
        new RocksHome(DataDirectory.checkpoint(folder), SnapshotSettings.rocks()).open()) {
      stored = CheckpointManifest.read(opened);
      PackCatalog catalog = new PackCatalog(opened);
      packs = catalog.packs().isEmpty() ? null : locator.at(catalog.location());
    }
    try (SnapshotMaker maker = open(folder, stored, settings.withPacks(packs))) {
      return maker.finish();
    }
  }

  /// Closes a snapshot, applies drafts to its folder in an epoch of their own, and opens it again.
  /// Their records stay, so no node may start on the folder afterwards.
  ///
  /// @param drafts of prepared transactions that are committed
  public static Snapshot withDrafts(
      Snapshot snapshot, List<CommittedDraft> drafts, SnapshotSettings settings)
      throws IOException {
    Path folder = snapshot.folder();
    snapshot.close();
    try (SnapshotMaker maker =
        open(
            folder,
            manifest(DataDirectory.checkpoint(folder)),
            settings.withPacks(snapshot.packs()))) {
      Storage storage = maker.beginOwnEpoch();
      DraftApplier.apply(storage, drafts, settings.clock().wallMs());
      maker.sequence = storage.log().appendedSequence();
      Snapshot finished = maker.finish();
      finished.keepOnly(snapshot.slots());
      return finished;
    }
  }

  private static CheckpointManifest manifest(Path store) throws IOException {
    try (CheckpointStore opened = new RocksHome(store, SnapshotSettings.rocks()).open()) {
      return CheckpointManifest.read(opened);
    }
  }

  private static SnapshotMaker open(
      Path folder, CheckpointManifest stored, SnapshotSettings settings) throws IOException {
    Storage storage =
        Storage.open(
            folder,
            settings.storage(stored.spaces().size()),
            Tiering.readOnly(settings.packs()),
            settings.clock(),
            new SplittableRandom(stored.hashSeed()), // only chooses what leaves memory
            new StorageListener() {});
    return new SnapshotMaker(
        folder, LogFollower.start(storage, settings.threads()), settings.clock());
  }

  /// The end of the last frame that it has.
  public long sequence() {
    return sequence;
  }

  /// Replays whole frames that lie one behind the other, byte for byte as the log had them. Those
  /// that it has already are passed over, so the parts of a log may overlap.
  ///
  /// @param name of the input, for messages
  /// @return true at the end of the input, false at the first frame beyond the limit
  /// @throws CorruptFrameException if a frame is damaged or cut short, or one is missing
  public boolean replay(String name, InputStream frames, Limit limit) throws IOException {
    try (FrameInput input = new FrameInput(name, frames)) {
      while (input.next()) {
        long start = FrameDescriptor.start(input.address());
        long end = start + FrameDescriptor.length(input.address());
        if (end <= sequence()) {
          continue;
        }
        if (start != sequence()) {
          throw new CorruptFrameException(
              name,
              input.offset(),
              start,
              "the WAL must continue at sequence " + sequence(),
              FrameInput.REMEDY);
        }
        if (!limit.includes(end, FrameDescriptor.wallTimeMs(input.address()))) {
          return false;
        }
        append(input.address());
        if (end - follower.applier().appliedSequence() >= LogFollower.BATCH_BYTES) {
          follower.apply();
        }
      }
      return true;
    }
  }

  private void append(long frame) throws IOException {
    follower.append(frame);
    sequence = follower.sequence();
  }

  /// Ends the replay with only these slots. If the frames stopped between a split and the
  /// KEEP_SLOTS frame that follows it, this adds that frame in an epoch of its own.
  ///
  /// @throws IOException also if the frames have dropped some of these slots
  public void keepOnly(SlotSpan slots) throws IOException {
    follower.requireConsistent();
    follower.apply();
    Storage storage = follower.storage();
    SlotSpan kept = storage.keyspace().droppedSlots().kept();
    if (!kept.contains(slots)) {
      throw new IOException(
          "the data covers slots %s instead of %s, because the archive lacks a split. Restore to an earlier time, or from a later backup"
              .formatted(kept, slots));
    }
    if (SlotTrim.isNeeded(storage, slots)) {
      sequence = SlotTrim.append(beginOwnEpoch(), slots, null, clock.wallMs());
    }
  }

  private Storage beginOwnEpoch() throws IOException {
    follower.stopReceiving();
    Storage storage = follower.storage();
    storage.beginEpoch(storage.nextEpoch());
    return storage;
  }

  /// Writes all to the store, closes the maker, and opens the snapshot as of [#sequence]. The
  /// folder is durable, and a single node can start on it when the snapshot is closed.
  ///
  /// @throws IOException also if the log has not reached the image's end sequence (I14)
  public Snapshot finish() throws IOException {
    Storage storage = follower.storage();
    follower.requireConsistent();
    follower.apply();
    storage.log().flush(); // a checkpoint takes no frame that another thread is still writing
    long storedSequence = storage.checkpointNow(Long.MAX_VALUE).redoSequence();
    if (storedSequence != sequence) {
      throw new IOException(
          "a snapshot of sequence %d ends at %d".formatted(sequence, storedSequence));
    }
    close();
    return Snapshot.open(folder, storage.tiering().reader());
  }

  /// The slots that were found equal to digests in the log; all of those after [#finish].
  public int comparedSlots() {
    return follower.applier().comparedSlots();
  }

  /// Ends the threads; a second call does nothing.
  @Override
  public void close() throws IOException {
    follower.close();
  }
}
