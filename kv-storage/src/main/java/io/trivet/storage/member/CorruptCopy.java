package io.trivet.storage.member;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.gc.HolderFile;
import io.trivet.storage.log.EpochTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Moves a corrupt checkpoint and WAL out of the way of a full resync, and deletes them later.
///
/// ```
///  DIR/corrupt.new/        the move has begun; the next start finishes it
///  DIR/corrupt/            checkpoint/ and wal/ as they were: a data directory of its own
///  DIR/corrupt/replaced    the member has been in sync since; until then nothing deletes the copy
///  DIR/corrupt-before-epoch-N/  a copy that may hold writes which forced epoch N lost; never deleted
/// ```
///
/// `corrupt/` holds one copy. If a resync ends in corruption too, the older copy stays, because the
/// newer one was never in sync.
///
/// Threads: one at a time.
public final class CorruptCopy {

  /// The name of the directory.
  public static final String NAME = "corrupt";

  private static final String UNFINISHED = NAME + ".new";
  private static final String REPLACED = "replaced";
  private static final long KEPT_MS = TimeUnit.DAYS.toMillis(1);

  private CorruptCopy() {}

  /// Sets the data in a directory aside, durably: the next start there finds none. The caller knows
  /// that the group has gone on without this copy.
  ///
  /// @throws io.trivet.storage.disk.DirectoryLockedException if the data is open
  public static void setAside(Path path) throws IOException {
    try (DataDirectory directory = DataDirectory.open(path, new StorageListener() {})) {
      Disk _ = directory.in(UNFINISHED);
      finish(directory);
    }
  }

  /// Finishes a move that has begun, if there is one.
  static void finish(DataDirectory directory) throws IOException {
    if (!directory.has(UNFINISHED)) {
      return;
    }
    for (String name : List.of(ImageInstall.CHECKPOINT, ImageInstall.WAL)) {
      if (directory.has(name)) {
        directory.rename(name, UNFINISHED + "/" + name);
      }
    }
    directory.in(UNFINISHED).syncDirectory();
    directory.sync();
    if (directory.has(NAME) && !directory.in(NAME).list().contains(REPLACED)) {
      directory.delete(UNFINISHED);
    } else {
      delete(directory.path().resolve(NAME));
      directory.rename(UNFINISHED, NAME);
    }
    directory.sync();
  }

  /// Whether a copy is set aside in a directory.
  public static boolean isIn(Path path) {
    return Files.isDirectory(path.resolve(NAME));
  }

  /// The member is in sync; call this before [#expire]. If the group was forced on after the last
  /// epoch of the copy's WAL, the copy may be the only one with some acknowledged writes. It then
  /// moves, durably, to a directory that nothing deletes or replaces.
  ///
  /// @param forcedEpoch the group's newest; 0 if there is none
  /// @return that directory; null if the copy may expire
  public static @Nullable Path preserve(Path path, int forcedEpoch) throws IOException {
    Path copy = path.resolve(NAME);
    Path kept = path.resolve(NAME + "-before-epoch-" + forcedEpoch);
    if (!isIn(path)
        || Files.exists(copy.resolve(REPLACED))
        || Files.exists(kept) // the member has been in sync since that epoch
        || lastEpoch(copy) >= forcedEpoch) {
      return null;
    }
    Files.move(copy, kept, StandardCopyOption.ATOMIC_MOVE);
    RealDisk.at(path).syncDirectory();
    return kept;
  }

  /// 0 if the corruption hides it.
  private static int lastEpoch(Path copy) throws IOException {
    try {
      return EpochTable.storedIn(RealDisk.at(copy.resolve(ImageInstall.WAL))).lastEpoch();
    } catch (CorruptFrameException _) {
      return 0;
    }
  }

  /// The member is in sync. Deletes the copy a day after the first such call, or as soon as it
  /// takes more space than is free.
  ///
  /// @return whether no copy is left
  public static boolean expire(Path path, long nowMs) throws IOException {
    if (!isIn(path)) {
      return true;
    }
    Path copy = path.resolve(NAME);
    Disk files = RealDisk.at(copy);
    if (!files.list().contains(REPLACED)) {
      files.create(REPLACED).close();
      files.syncDirectory();
    }
    long ageMs = nowMs - Files.getLastModifiedTime(copy.resolve(REPLACED)).toMillis();
    boolean isDue = ageMs >= KEPT_MS || bytes(copy) > files.usableBytes();
    if (isDue) {
      delete(copy);
    }
    return isDue;
  }

  /// The mark goes last: what a crash leaves must not look like a copy worth keeping.
  private static void delete(Path copy) throws IOException {
    HolderFile.deleteAndRelease(copy.resolve(ImageInstall.CHECKPOINT));
    RealDisk.deleteAt(copy.resolve(ImageInstall.WAL));
    RealDisk.deleteAt(copy);
  }

  private static long bytes(Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(copy)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
