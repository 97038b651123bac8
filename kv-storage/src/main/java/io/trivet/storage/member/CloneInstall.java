package io.trivet.storage.member;

import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.gc.HolderFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// Makes the clone of another shard's data the data of a member, or deletes it (ADR 0068).
///
/// ```
///  DIR/clone/          checkpoint/ and wal/ of the clone: a data directory of its own
///  DIR/clone.adopted/  both are being moved to DIR; the next start finishes that
///  DIR/clone.old/      it is being deleted
/// ```
///
/// One rename decides either outcome, so no crash leaves a part of a clone that looks whole.
///
/// Threads: one at a time; the clone is closed.
public final class CloneInstall {

  /// Persistent: never change, never reuse.
  private static final String CLONE = "clone";

  static final String ADOPTED = CLONE + ".adopted";
  private static final String DISCARDED = CLONE + ".old";

  private CloneInstall() {}

  /// Where the clone for the member with this directory is built.
  public static Path clonePath(Path member) {
    return member.resolve(CLONE);
  }

  /// Moves the clone into the member's directory, by renaming; durable on return. After a crash, a
  /// second call or the next start finishes it.
  ///
  /// @throws IOException if the member has other data, or its directory is open
  public static void adopt(Path member) throws IOException {
    try (DataDirectory directory = DataDirectory.open(member, new StorageListener() {})) {
      if (directory.has(CLONE) && DataDirectory.hasData(member)) {
        throw new IOException(
            "%s already has data, so its clone is not installed. Move either away"
                .formatted(member));
      }
      if (directory.has(CLONE)) {
        directory.rename(CLONE, ADOPTED);
      }
      finish(directory);
    }
  }

  /// Finishes an adoption or a deletion that a crash has interrupted. Afterwards the directory has
  /// a clone, or data, or neither.
  public static void recover(Path member) throws IOException {
    HolderFile.deleteAndRelease(member.resolve(DISCARDED));
    if (Files.exists(member.resolve(ADOPTED))) {
      adopt(member);
    }
  }

  /// Finishes an adoption that has begun, if there is one.
  static void finish(Folders folders) throws IOException {
    if (!folders.has(ADOPTED)) {
      return;
    }
    folders.sync(); // whoever renamed it may have died before
    // A power cut may keep both names of a renamed directory. The new one has any later writes.
    boolean isMoved = folders.has(ImageInstall.WAL) && folders.has(ImageInstall.CHECKPOINT);
    for (String name : List.of(ImageInstall.WAL, ImageInstall.CHECKPOINT)) {
      if (!isMoved && folders.has(ADOPTED + "/" + name)) {
        folders.rename(ADOPTED + "/" + name, name);
      }
    }
    folders.sync();
    folders.delete(ADOPTED);
    folders.sync();
  }

  /// Deletes the clone, or what a crash has left of it; that is durable on return.
  public static void discard(Path member) throws IOException {
    Path discarded = member.resolve(DISCARDED);
    HolderFile.deleteAndRelease(discarded);
    if (Files.exists(clonePath(member))) {
      Files.move(clonePath(member), discarded, StandardCopyOption.ATOMIC_MOVE);
      RealDisk.at(member).syncDirectory();
      HolderFile.deleteAndRelease(discarded);
    }
  }
}
