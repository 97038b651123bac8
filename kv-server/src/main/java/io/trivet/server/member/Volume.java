package io.trivet.server.member;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file system that holds the data. What the defaults take of a disk would be all of a small
/// one.
public record Volume(long bytes) {

  /// The volume of a folder, which need not be there yet.
  public static Volume of(Path folder) {
    Path there = existing(folder);
    return new Volume(there == null ? Long.MAX_VALUE : there.toFile().getTotalSpace());
  }

  /// The space that this process may still use on the volume of a folder; 0 if it is unknown.
  public static long freeBytes(Path folder) {
    Path there = existing(folder);
    return there == null ? 0 : there.toFile().getUsableSpace();
  }

  private static @Nullable Path existing(Path folder) {
    @Nullable Path there = folder.toAbsolutePath().normalize();
    while (there != null && there.toFile().getTotalSpace() == 0) {
      there = there.getParent();
    }
    return there;
  }

  /// So many bytes, but no more than one of `parts` equal parts of the volume.
  long atMost(long wanted, int parts) {
    return Math.min(wanted, bytes / parts);
  }
}
