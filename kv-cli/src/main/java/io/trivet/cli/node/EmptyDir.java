package io.trivet.cli.node;

import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.FinalizedMark;
import io.trivet.storage.member.UnfinishedRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.stream.Stream;

/// The empty `dir` of a node that is stopped, to be filled as a whole or not at all. All is made in
/// a folder within and moved up at the end. That folder goes last, so that no node starts on a part
/// ([UnfinishedRestore]).
public final class EmptyDir {

  /// Makes the data, durably.
  @FunctionalInterface
  public interface Content {
    void makeIn(Path folder) throws IOException;
  }

  private final Path dir;
  private final String command;

  private EmptyDir(Path dir, String command) {
    this.dir = dir;
    this.command = command;
  }

  /// The one at a path, where nothing need be yet.
  ///
  /// @param command of kv that is to fill it, for messages
  /// @throws IOException if it is there, and not empty
  public static EmptyDir at(Path dir, String command) throws IOException {
    UnfinishedRestore.requireNoneIn(dir);
    if (Files.exists(dir)) {
      try (Stream<Path> found = Files.list(dir)) {
        Optional<Path> other = found.filter(each -> !each.endsWith("lost+found")).findFirst();
        if (other.isPresent()) {
          throw new IOException(
              "%s is not empty, it has %s: kv %s overwrites nothing. Move that away"
                  .formatted(dir, other.get().getFileName(), command));
        }
      }
    }
    return new EmptyDir(dir, command);
  }

  /// Fills it, durably; after a failure of `content` it is empty.
  public void fill(Content content) throws IOException {
    RealDisk disk = RealDisk.at(dir);
    Path made = Files.createTempDirectory(dir, UnfinishedRestore.PREFIX);
    disk.syncDirectory();
    try {
      requireOwn(made);
      DataDirectory.prepare(dir);
      content.makeIn(made);
      if (DataDirectory.hasData(made)) {
        FinalizedMark.writeTo(made); // a backup may have the newest formats
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      RealDisk.deleteAt(made);
      throw e;
    }
    try (Stream<Path> found = Files.list(made)) {
      for (Path each : found.toList()) {
        Files.move(each, dir.resolve(each.getFileName()));
      }
    }
    disk.syncDirectory();
    Files.delete(made);
    disk.syncDirectory();
  }

  /// A server that runs as the owner of `dir` could not use the files of another user, as of root.
  private void requireOwn(Path made) throws IOException {
    UserPrincipal owner = Files.getOwner(dir);
    if (!owner.equals(Files.getOwner(made))) {
      throw new IOException(
          "%1$s belongs to %2$s, who could not use what this user writes: %3$s with sudo -u %2$s, or give the directory to the server's user"
              .formatted(dir, owner.getName(), command));
    }
  }
}
