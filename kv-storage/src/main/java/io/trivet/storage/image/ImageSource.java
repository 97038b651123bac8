package io.trivet.storage.image;

import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.Storage;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An image of a running storage, made to be sent to another node.
///
/// It shares its files with the storage's own store and holds what a checkpoint holds: nothing that
/// is not committed and durable (I9). While it is open, the log stays from the redo sequence on, up
/// to a bound: beyond that the image is void, and the log may go (I36, H32). Keep it open until the
/// other node reads the log under a pin of its own; files that nobody reads any more cost disk
/// space too, as soon as the storage has replaced them.
///
/// No byte of a file is given out before RocksDB's checksums in it have been compared: those who
/// carry it sum up what they get, damaged or not. A file that nobody reads is not checked.
///
/// Threads: as [PinnedImage] says.
public final class ImageSource implements PinnedImage {

  private static final Logger LOG = LoggerFactory.getLogger(ImageSource.class);

  private static final String WAY_OUT =
      "If a standby is in sync, the group will fail over to it and resync this copy; else restore from an earlier backup";

  /// A standby comes back several times a second. A read may have been wrong only once.
  private static final int REFUSALS_A_CHECK = 200;

  private final Storage storage;
  private final Path directory;
  private final ImageManifest manifest;
  private final LogPin pin;
  private final BitSet soundFiles = new BitSet();
  private final Map<Integer, CorruptStoreException> damagedFiles = new HashMap<>();
  private int refusals;
  private @Nullable FileChannel open;
  private int openFile;
  private volatile boolean isVoid;

  private ImageSource(Storage storage, Path directory, ImageManifest manifest, LogPin pin) {
    this.storage = storage;
    this.directory = directory;
    this.manifest = manifest;
    this.pin = pin;
  }

  /// Makes an image of what the checkpoint holds now. That waits for the step of the checkpointer
  /// that runs, and for the store to write what it has in memory; never for a commit.
  ///
  /// @param random draws the id
  /// @param maxPinnedBytes of log that it may keep from being pruned
  /// @throws IOException if the storage cannot be copied; nothing is left then
  public static ImageSource make(Storage storage, RandomGenerator random, long maxPinnedBytes)
      throws IOException {
    long id = random.nextLong();
    Path directory = storage.imageDirectory(id);
    boolean isMade = false;
    try {
      CheckpointCopy copy = storage.copyCheckpoint(directory, maxPinnedBytes);
      try {
        ImageManifest manifest =
            new ImageManifest(
                id,
                copy.redoSequence(),
                copy.redoEpoch(),
                copy.endSequence(),
                copy.epochs(),
                files(directory));
        isMade = true;
        return new ImageSource(storage, directory, manifest, copy.pin());
      } finally {
        if (!isMade) {
          copy.pin().close();
        }
      }
    } finally {
      if (!isMade) {
        RealDisk.deleteAt(directory);
      }
    }
  }

  @Override
  public ImageManifest manifest() {
    return manifest;
  }

  /// Reads into the remaining space, as much as the file has from `offset` on; returns the bytes
  /// read, 0 at the end of the file. The first call for a file reads all of it, to check it.
  ///
  /// @param file its index in the manifest
  /// @throws VoidImageException if the image is of no use any more
  /// @throws CorruptStoreException if the file is damaged anywhere; that is logged at each check
  @Override
  public int read(int file, long offset, ByteBuffer into) throws IOException {
    if (isVoid()) {
      throw new VoidImageException(
          "checkpoint copy %016x is no longer valid".formatted(manifest.id()));
    }
    requireSound(file);
    long left = manifest.files().get(file).bytes() - offset;
    int limit = into.limit();
    int start = into.position();
    into.limit(start + Math.clamp(left, 0, into.remaining()));
    try {
      FileChannel channel = channel(file);
      while (into.hasRemaining()) {
        if (channel.read(into, offset + into.position() - start) < 0) {
          throw new IOException("%s is shorter than it was".formatted(path(file)));
        }
      }
    } finally {
      into.limit(limit);
    }
    return into.position() - start;
  }

  /// True if the image is of no use any more, because it kept too much of the log, because the disk
  /// has no space to spare, or because it has a damaged file that a new one would not have. It is
  /// to be closed then. That does not change any more.
  @Override
  public boolean isVoid() {
    if (storage.diskReserve().isTouched()) {
      isVoid = true;
      pin.close();
    }
    return isVoid || pin.isExpired();
  }

  @Override
  public void keepLogFrom(long sequence) {
    pin.moveTo(sequence);
  }

  /// Lets the log go, which its reader has; the files stay.
  public void releaseLog() {
    pin.close();
  }

  /// Lets the log go and deletes the files. A second call does nothing.
  @Override
  public void close() throws IOException {
    isVoid = true;
    pin.close();
    closeFile();
    RealDisk.deleteAt(directory);
  }

  private void requireSound(int file) throws IOException {
    if (soundFiles.get(file)) {
      return;
    }
    Path store = DataDirectory.checkpoint(directory.resolveSibling(""));
    CorruptStoreException known = damagedFiles.get(file);
    if (known != null && ++refusals % REFUSALS_A_CHECK != 0) {
      if (Files.notExists(store.resolve(manifest.files().get(file).name()))) {
        isVoid = true;
      }
      throw known;
    }
    try {
      StoreFile.check(path(file), WAY_OUT);
      soundFiles.set(file);
    } catch (CorruptStoreException e) {
      if (Files.notExists(path(file))) { // a deleted link says nothing about the store's own
        isVoid = true;
        throw new VoidImageException(
            "file %s of the checkpoint copy was deleted".formatted(path(file)));
      }
      LOG.error(
          "refusing backups and full resyncs from this checkpoint dir={} reason={}",
          store,
          e.getMessage());
      damagedFiles.put(file, e);
      if (Files.exists(store.resolve(manifest.files().get(file).name()))) {
        storage.corruption().inCheckpoint(e); // the store still uses that file
      }
      throw e;
    }
  }

  private FileChannel channel(int file) throws IOException {
    FileChannel channel = open;
    if (channel != null && openFile == file) {
      return channel;
    }
    closeFile();
    FileChannel opened = FileChannel.open(path(file), StandardOpenOption.READ);
    open = opened;
    openFile = file;
    return opened;
  }

  private void closeFile() throws IOException {
    FileChannel channel = open;
    open = null;
    if (channel != null) {
      channel.close();
    }
  }

  private Path path(int file) {
    return directory.resolve(manifest.files().get(file).name());
  }

  private static List<ImageFile> files(Path directory) throws IOException {
    List<ImageFile> files = new ArrayList<>();
    try (Stream<Path> found = Files.list(directory)) {
      for (Path file : found.sorted().toList()) {
        files.add(new ImageFile(String.valueOf(file.getFileName()), Files.size(file)));
      }
    }
    return files;
  }
}
