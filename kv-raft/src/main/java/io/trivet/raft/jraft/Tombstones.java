package io.trivet.raft.jraft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups from which this node has retired a member (E8). Persistent: never change, never
/// reuse.
///
/// A retired member's directory is deleted. Without a tombstone the node would look like a founder
/// that has not started yet, and founders with outdated maps could bootstrap the group a second
/// time. A tombstone stays when the node is enlisted again.
///
/// The payload of its `SealedFile` is a line "GROUP VERSION" for each group, in UTF-8.
///
/// Threads: any; only [#add] blocks. Bounded: by the groups that the cluster has ever had.
public final class Tombstones {
  private static final Logger LOG = LoggerFactory.getLogger(Tombstones.class);
  private static final int KIND = 22;

  private final @Nullable SealedFile file;
  private volatile SortedMap<String, Long> versions = new TreeMap<>();

  private Tombstones(@Nullable SealedFile file) {
    this.file = file;
  }

  /// Tombstones that do not outlive the process, for a port whose members never retire.
  static Tombstones inMemory() {
    return new Tombstones(null);
  }

  /// Reads the file, if it exists. A corrupt one is treated as lost, like one on a replaced disk.
  ///
  /// @throws IOException if it cannot be opened, or was written by a newer version
  public static Tombstones open(Path path) throws IOException {
    SealedFile file = new SealedFile(path, KIND);
    Tombstones opened = new Tombstones(file);
    try {
      if (Files.exists(path)) {
        opened.versions = parse(StandardCharsets.UTF_8.decode(file.read()).toString());
      }
    } catch (CorruptRaftFileException e) {
      if (e.isForeign()) {
        throw e;
      }
      LOG.warn(
          "the list of retired members is corrupt and is ignored. Check the disk evidence={}",
          e.getMessage());
    }
    return opened;
  }

  private static SortedMap<String, Long> parse(String text) {
    SortedMap<String, Long> versions = new TreeMap<>();
    for (String line : text.lines().toList()) {
      int blankAt = line.lastIndexOf(' ');
      versions.put(line.substring(0, blankAt), Long.parseLong(line.substring(blankAt + 1)));
    }
    return versions;
  }

  /// Records that this node's member has left a group; durable on return.
  ///
  /// @param version of the roster or map that dropped it
  public synchronized void add(String groupId, long version) throws IOException {
    SortedMap<String, Long> next = new TreeMap<>(versions);
    next.merge(groupId, version, Math::max);
    if (file != null && !next.equals(versions)) {
      StringBuilder text = new StringBuilder();
      next.forEach((group, newest) -> text.append(group + " " + newest + "\n"));
      file.replace(StandardCharsets.UTF_8.encode(text.toString()));
    }
    versions = next;
  }

  /// Whether this node has ever retired a member of the group.
  public boolean contains(String groupId) {
    return versions.containsKey(groupId);
  }
}
