package io.trivet.cli.backup;

import io.trivet.cli.node.AtExit;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A folder for what a command needs meanwhile, with the snapshots that are open in it. Only its
/// owner may look into it, and it is deleted at the end, also after Ctrl-C or SIGTERM.
///
/// Threads: one; the hook is a thread of the JVM.
public final class SnapshotFolder implements AutoCloseable {

  /// The command goes on making files while the hook deletes them.
  private static final int ATTEMPTS_AT_EXIT = 5;

  private final Path path;
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final AtExit atExit;
  private int names;

  /// Makes one in `parent`.
  public SnapshotFolder(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      throw new IOException(parent + " is not a directory");
    }
    path = Files.createTempDirectory(parent, ".kv-scratch-");
    atExit = new AtExit(this::deleteAtExit);
  }

  /// A place in it at which nothing is yet.
  public Path next() {
    return path.resolve(Integer.toString(names++));
  }

  /// The snapshot is closed with this.
  public Snapshot keep(Snapshot snapshot) {
    snapshots.add(snapshot);
    return snapshot;
  }

  /// Makes a snapshot of each copy in it. A failure leaves nothing, so that another attempt has the
  /// space.
  ///
  /// @param lines hears of each before it is fetched
  public List<Snapshot> unpack(List<? extends ShardCopy> copies, Consumer<String> lines)
      throws IOException {
    Path all = next();
    List<Path> folders = new ArrayList<>();
    try {
      for (ShardCopy copy : copies) {
        lines.accept(
            "%sfetching %s and the WAL after it"
                .formatted(Words.heading(copy), Words.size(copy.image().totalBytes())));
        folders.add(all.resolve(Integer.toString(folders.size())));
        Unpacking.unpack(copy, folders.getLast());
      }
    } catch (IOException e) {
      RealDisk.deleteAt(all);
      throw e;
    }
    List<Snapshot> made = new ArrayList<>();
    for (Path folder : folders) {
      made.add(keep(Snapshot.open(folder)));
    }
    return made;
  }

  @Override
  public void close() throws IOException {
    for (Snapshot snapshot : snapshots) {
      snapshot.close();
    }
    RealDisk.deleteAt(path);
    atExit.close();
  }

  private void deleteAtExit() {
    for (int attempt = 0; attempt < ATTEMPTS_AT_EXIT && Files.exists(path); attempt++) {
      try {
        RealDisk.deleteAt(path);
      } catch (IOException _) {
        // A file has come or gone meanwhile.
      }
    }
  }
}
