package io.trivet.storage.member;

import io.trivet.storage.member.VolatileClone.Content;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A node's [VolatileClone]s, by the directory of the child's member, where a persistent clone
/// would be.
///
/// Use: [#begin], [VolatileClone#syncThrough] while the parent takes no writes, and then [#adopt]
/// and [VolatileStorage#open], or [#discard].
///
/// Threads: any.
public final class VolatileClones {
  private final Map<Path, VolatileClone> clones = new ConcurrentHashMap<>();

  /// Begins the clone for the child's member with this directory.
  ///
  /// @param epoch the parent's, in which the split is to be decided
  /// @throws IOException if that directory has a clone already: a split may depend on it
  public VolatileClone begin(Storage parent, int epoch, Path member) throws IOException {
    DataDirectory.prepare(member);
    CloneInstall.recover(member);
    Files.createDirectory(CloneInstall.clonePath(member));
    discard(member);
    VolatileClone clone = VolatileClone.of(parent, epoch);
    clones.put(nameOf(member), clone);
    return clone;
  }

  /// Lets the next start in a member's directory have the clone's data. If that was lost with the
  /// parent's copy or an earlier process, the member starts empty.
  ///
  /// @throws IOException if the parent's copy has not dropped the slots within `waitMs`; try again
  public void adopt(Path member, long waitMs) throws IOException {
    VolatileClone clone = clones.get(nameOf(member));
    if (clone != null) {
      clone.adopt(waitMs);
    }
  }

  /// Frees the clone of a member's directory, if it has one.
  public void discard(Path member) {
    VolatileClone clone = clones.remove(nameOf(member));
    if (clone != null) {
      free(clone.end());
    }
  }

  /// Frees it only if it has become the member's data.
  public void discardAdopted(Path member) {
    free(takeAdopted(member));
  }

  /// Ends the clone of a directory if it was adopted, and returns its data if it has any.
  @Nullable Content takeAdopted(Path member) {
    VolatileClone clone = clones.get(nameOf(member));
    return clone != null && clone.isAdopted() && clones.remove(nameOf(member), clone)
        ? clone.end()
        : null;
  }

  private static void free(@Nullable Content taken) {
    if (taken != null) {
      taken.keys().free();
    }
  }

  private static Path nameOf(Path member) {
    return member.toAbsolutePath().normalize();
  }
}
