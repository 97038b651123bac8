package io.trivet.it.corruption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The kinds of files in the directory of a cluster's node, or of a group's member.
public enum NodeFile {
  WAL_SEGMENT("(shard-\\d/)?wal/\\d+\\.wal"),
  /// The last frames of the newest segment. An older directory is that of the whole shard.
  WAL_END("(shard-\\d/)?wal/\\d+\\.wal"),
  EPOCH_TABLE("(shard-\\d/)?wal/epochs"),
  SST("(shard-\\d/)?checkpoint/\\d+\\.sst"),
  BLOB("(shard-\\d/)?checkpoint/\\d+\\.blob"),
  MANIFEST("(shard-\\d/)?checkpoint/MANIFEST-\\d+"),
  OTHER_ROCKSDB_FILE("(shard-\\d/)?checkpoint/(CURRENT|IDENTITY|OPTIONS-\\d+)"),
  MEMBER_FILE("(shard-\\d/)?group/[a-z-]+"),
  RAFT_LOG("((shard-\\d/)?raft|keeper)/log"),
  RAFT_METADATA("((shard-\\d/)?raft|keeper)/(?!log$|LOCK$|lock$).+"),
  /// An older directory is that of the whole node.
  MAP("map");

  private final Pattern name;

  NodeFile(String name) {
    this.name = Pattern.compile(name);
  }

  /// The files of this kind that are not empty, sorted.
  public List<Path> in(Path node) throws IOException {
    try (Stream<Path> files = Files.walk(node)) {
      return files
          .filter(file -> name.matcher(node.relativize(file).toString()).matches())
          .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
          .sorted()
          .toList();
    }
  }

  /// The directory that is put back to an older version for a file, relative to the node's.
  Path directoryOf(Path relativeFile) {
    if (this == MAP) {
      return Path.of("");
    }
    boolean isTop = this == WAL_END || relativeFile.startsWith("keeper");
    return relativeFile.subpath(0, isTop ? 1 : 2);
  }
}
