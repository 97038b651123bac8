package io.trivet.cli.backup;

import io.trivet.cli.node.AtExit;
import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A private directory for temporary data. It is deleted at the end, also after Ctrl-C or SIGTERM,
/// and after a kill by the next command that uses the same parent.
///
/// ```
/// .kv-scratch-RANDOM/lock    locked for as long as its process runs
/// .kv-scratch-RANDOM/data/
/// ```
///
/// Threads: one; the hook is a thread of the JVM.
public final class Scratch implements AutoCloseable {
  private static final String PREFIX = ".kv-scratch-";
  private static final String LOCK = "lock";
  private static final String DATA = "data";

  /// The command goes on making files while the hook deletes them.
  private static final int ATTEMPTS_AT_EXIT = 5;

  /// Those of this process, which would lose a lock by closing a second channel to its file.
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  /// Locks a file until its channel is closed.
  @FunctionalInterface
  interface Locker {
    void lock(FileChannel file) throws IOException;
  }

  private final Path root;
  private final FileChannel lock;
  private final AtExit atExit;

  private Scratch(Path root) throws IOException {
    this.root = root;
    this.lock =
        FileChannel.open(
            root.resolve(LOCK + ".new"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.atExit = new AtExit(this::deleteAtExit);
  }

  /// Creates one, and deletes this user's abandoned ones beside it.
  static Scratch in(Path parent) throws IOException {
    return in(parent, FileChannel::lock);
  }

  /// The same with another way to lock.
  static synchronized Scratch in(Path parent, Locker locker) throws IOException {
    Path real = Files.createDirectories(parent).toRealPath();
    Scratch made = new Scratch(Files.createTempDirectory(real, PREFIX));
    OPEN.add(made.root);
    try {
      locker.lock(made.lock);
      Files.move(made.root.resolve(LOCK + ".new"), made.root.resolve(LOCK));
    } catch (IOException _) {
      // On a file system without locks, no other process will delete it.
    }
    try {
      Files.createDirectory(made.path());
    } catch (IOException e) {
      made.close();
      throw e;
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(real, PREFIX + "*")) {
      all.forEach(made::deleteIfAbandoned);
    } catch (IOException | DirectoryIteratorException _) {
      // A shared parent may be writable but not readable.
    }
    return made;
  }

  private void deleteIfAbandoned(Path other) {
    try {
      if (OPEN.contains(other)
          || !Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
          || !Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(root))) {
        return;
      }
      try (FileChannel channel = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
        if (channel.tryLock() != null) {
          delete(other, channel);
        }
      }
    } catch (IOException _) {
      // Without a lock file, it is just being created or deleted, or is of an earlier release.
    }
  }

  /// The directory for the data; empty at first.
  public Path path() {
    return root.resolve(DATA);
  }

  @Override
  public void close() throws IOException {
    delete(root, lock);
    OPEN.remove(root);
    atExit.close();
  }

  /// The lock file outlasts the data, so that an interrupted deletion is finished later.
  private static void delete(Path root, FileChannel lock) throws IOException {
    try (lock) {
      RealDisk.deleteAt(root.resolve(DATA));
      Files.deleteIfExists(root.resolve(LOCK));
    }
    RealDisk.deleteAt(root);
  }

  private void deleteAtExit() {
    for (int attempt = 0; attempt < ATTEMPTS_AT_EXIT && Files.exists(root); attempt++) {
      try {
        delete(root, lock);
      } catch (IOException _) {
        // A file has come or gone meanwhile.
      }
    }
  }
}
