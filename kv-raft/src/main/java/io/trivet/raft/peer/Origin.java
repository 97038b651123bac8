package io.trivet.raft.peer;

/// What stays the same when a node's disk moves, and changes when its directory is copied (ADR
/// 0075). Both parts are single words.
///
/// @param file the inode number and the creation time of a file in the directory
/// @param volume the world-wide id of the block device, or [#UNKNOWN_VOLUME]
public record Origin(String file, String volume) {

  /// Of a device without such an id.
  public static final String UNKNOWN_VOLUME = "-";

  /// Whether both are of one directory. Another machine may not show the id of the same volume.
  public boolean isSameAs(Origin other) {
    return file.equals(other.file)
        && (volume.equals(other.volume)
            || volume.equals(UNKNOWN_VOLUME)
            || other.volume.equals(UNKNOWN_VOLUME));
  }
}
