package io.trivet.storage.member;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.gc.HolderFile;
import io.trivet.storage.platform.SystemCalls;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The directory of a node's data, which one process has for itself.
///
/// ```
///  DIR/LOCK         held while the directory is in use
///  DIR/node.*       who the node is (not storage's business)
///  DIR/access-history  a cache's hot keys, from a shutdown to the next start (AccessHistoryFile)
///  DIR/wal/         the log's segments and epoch table
///  DIR/checkpoint/  the store of the checkpoint
///  DIR/incoming/    what has come of an image of another node's data (ImageInstall)
///  DIR/corrupt/     a corrupt checkpoint and log that were set aside (CorruptCopy)
///  DIR/clone*/      the data of a shard that is being split off another (CloneInstall)
///  DIR/image-*/     copies of the checkpoint for other nodes, and snapshots, of this process only
/// ```
///
/// Only the server's user may read its contents, which are not encrypted.
///
/// Threads: one.
public final class DataDirectory implements Folders, ImagePlace {

  private static final String IMAGE_PREFIX = "image-";

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private final Path path;
  private final Disk.DirectoryLock lock;

  private DataDirectory(Path path, Disk.DirectoryLock lock) {
    this.path = path;
    this.lock = lock;
  }

  /// Opens the directory at `path`, made if need be.
  ///
  /// @throws io.trivet.storage.disk.DirectoryLockedException if somebody else has it
  /// @param listener hears if others had rights on it
  /// @throws StoreException if this process may not use it
  static DataDirectory open(Path path, StorageListener listener) throws IOException {
    Path full = path.toAbsolutePath().normalize();
    try {
      prepare(full, listener);
      return new DataDirectory(full, RealDisk.at(full).lock());
    } catch (FileSystemException e) {
      throw new StoreException(
          "data directory %s cannot be used: %s. Give it to the user that runs the server"
              .formatted(full, FileFailure.text(e)),
          e);
    }
  }

  /// Whether the directory at `path` has the data of a member.
  public static boolean hasData(Path path) {
    return Files.isDirectory(checkpoint(path));
  }

  /// Copies store and log of a directory that nobody uses into a new one. Files that never change
  /// are shared where the file system allows it.
  ///
  /// @throws io.trivet.storage.disk.DirectoryLockedException if somebody has the source
  public static void copy(Path source, Path target) throws IOException {
    if (!hasData(source)) {
      throw new StoreException(source + " holds no data of a node", null);
    }
    // Nobody can run on a file system that is read-only, and nobody can lock there.
    try (Disk.DirectoryLock _ =
        Files.getFileStore(source).isReadOnly() ? null : RealDisk.at(source).lock()) {
      for (String name : List.of(ImageInstall.CHECKPOINT, ImageInstall.WAL)) {
        Path folder = Files.createDirectories(target.resolve(name));
        try (Stream<Path> files = Files.list(source.resolve(name))) {
          for (Path file : files.toList()) {
            copyFile(file, folder.resolve(file.getFileName()));
          }
        }
      }
    }
  }

  private static void copyFile(Path source, Path target) throws IOException {
    if (StoreFile.holdsRows(source.toString())) {
      try {
        Files.createLink(target, source);
        return;
      } catch (FileSystemException _) {
        // Another file system, or one without links.
      }
    }
    Files.copy(source, target);
  }

  /// The place of the store in the directory at `path`.
  public static Path checkpoint(Path path) {
    return path.resolve(ImageInstall.CHECKPOINT);
  }

  /// The place of the log in the directory at `path`.
  public static Path wal(Path path) {
    return path.resolve(ImageInstall.WAL);
  }

  /// The place for an image in the directory at `path`.
  public static Path incoming(Path path) {
    return path.resolve(ImageInstall.INCOMING);
  }

  Path path() {
    return path;
  }

  Path wal() {
    return wal(path);
  }

  Path checkpoint() {
    return checkpoint(path);
  }

  @Override
  public Path incoming() {
    return incoming(path);
  }

  @Override
  public void forgetIncoming() throws IOException {
    if (has(ImageInstall.INCOMING)) {
      ImageInstall.forgetIncoming(this);
    }
  }

  @Override
  public Path image(long id) {
    return path.resolve(IMAGE_PREFIX + "%016x".formatted(id));
  }

  /// Deletes what a former process left of its copies.
  void deleteImages() throws IOException {
    try (Stream<Path> found = Files.list(path)) {
      for (Path each : found.toList()) {
        if (String.valueOf(each.getFileName()).startsWith(IMAGE_PREFIX)) {
          RealDisk.deleteAt(each);
        }
      }
    }
  }

  @Override
  public boolean has(String name) {
    return Files.isDirectory(path.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public void rename(String source, String target) throws IOException {
    Files.move(path.resolve(source), path.resolve(target), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    HolderFile.deleteAndRelease(path.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public Disk in(String name) throws IOException {
    return RealDisk.at(path.resolve(name));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  /// Makes the directory at `path` if need be, and its owner's alone, before a tool puts data
  /// there.
  ///
  /// @throws StoreException if the path is no directory
  public static void prepare(Path path) throws IOException {
    prepare(path, new StorageListener() {});
  }

  private static void prepare(Path path, StorageListener listener) throws IOException {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(path)) {
      throw new StoreException("data directory " + path + " is not a directory", null);
    }
    boolean isNew = !Files.exists(path);
    RealDisk.at(path);
    if (!Files.getFileStore(path).supportsFileAttributeView("posix")) {
      return;
    }
    Set<PosixFilePermission> found = Files.getPosixFilePermissions(path);
    if (!isNew && OWNER_ONLY.containsAll(found)) {
      return;
    }
    try {
      Files.setPosixFilePermissions(path, OWNER_ONLY);
    } catch (FileSystemException notOwner) {
      restrictContents(path);
      return;
    }
    if (!isNew) {
      listener.directoryClosed(PosixFilePermissions.toString(found));
    }
  }

  /// The root of a volume may belong to another user, as with Kubernetes' `fsGroup`. The data in it
  /// must still be this user's.
  private static void restrictContents(Path path) throws IOException {
    SystemCalls.createPrivateFiles();
    for (Path directory : List.of(wal(path), checkpoint(path), incoming(path))) {
      if (Files.exists(directory)) {
        Files.setPosixFilePermissions(directory, OWNER_ONLY);
      }
    }
  }
}
