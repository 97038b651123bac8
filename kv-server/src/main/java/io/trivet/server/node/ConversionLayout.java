package io.trivet.server.node;

import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's `dir` in the real file system, as a [DirectoryConversion] changes it.
record ConversionLayout(Path root) implements DirectoryConversion.Layout {

  /// The conversion of this directory, which must exist.
  DirectoryConversion conversion() throws IOException {
    return new DirectoryConversion(RealDisk.at(root), this);
  }

  @Override
  public List<String> names() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
    }
  }

  @Override
  public void moveIntoShard(String name) throws IOException {
    DataDirectory.prepare(shard());
    Files.move(root.resolve(name), shard().resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void syncShard() throws IOException {
    RealDisk.at(shard()).syncDirectory();
  }

  @Override
  public @Nullable ClusterMap readMap() throws IOException {
    return map().repair();
  }

  @Override
  public void writeMap(ClusterMap map) throws IOException {
    map().write(map);
  }

  /// Refuses a directory in which the renames would fail or overwrite something.
  ///
  /// @throws IOException with the remedy
  void requireMovable() throws IOException {
    for (String name : names()) {
      Path entry = root.resolve(name);
      if (entry.equals(shard()) || name.equals("keeper")) {
        throw new IOException(
            "dir: %s is left from another cluster: move it out of dir".formatted(entry));
      }
      if (DirectoryConversion.isOfMember(name) && !isMovable(entry)) {
        throw new IOException(
            ("dir: %s is a mount point or a relative link, which cannot move into %s. Replace it"
                    + " with a link to an absolute path")
                .formatted(entry, shard()));
      }
    }
  }

  /// An entry that a running node has just deleted is no obstacle.
  private boolean isMovable(Path entry) throws IOException {
    return Files.isSymbolicLink(entry)
        ? Files.readSymbolicLink(entry).isAbsolute()
        : !Files.isDirectory(entry) || Files.getFileStore(entry).equals(Files.getFileStore(root));
  }

  /// The size of the checkpoint and the WAL, which is what another copy needs.
  long dataBytes() throws IOException {
    long bytes = 0;
    for (Path part : List.of(DataDirectory.checkpoint(root), DataDirectory.wal(root))) {
      if (Files.isDirectory(part)) {
        try (Stream<Path> files = Files.list(part)) {
          bytes += files.mapToLong(file -> file.toFile().length()).sum();
        }
      }
    }
    return bytes;
  }

  /// The directory of the converted shard.
  Path shard() {
    return ShardDirectories.of(root, ConvertedFrom.SHARD);
  }

  private MapFile map() {
    return NodeMap.fileIn(root);
  }
}
