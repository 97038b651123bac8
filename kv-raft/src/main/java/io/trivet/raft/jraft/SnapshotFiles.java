package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of one snapshot as they were when they were checked or written.
///
/// ```
/// snapshot_INDEX/config                 SealedFile: the state
/// snapshot_INDEX/__raft_snapshot_meta   the library's: index, term and members, without a checksum
/// snapshot_INDEX/meta-copy              SealedFile kind 21: the same bytes; older versions wrote none
/// ```
///
/// @param index of the last entry that the snapshot covers; 0 if there is no snapshot
/// @param files the bytes of each, by name
record SnapshotFiles(long index, Map<String, ByteBuffer> files) {
  /// Of a member without a snapshot.
  static final SnapshotFiles NONE = new SnapshotFiles(0, Map.of());

  /// The file with the state.
  static final String STATE = "config";

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
  private static final String META = Snapshot.JRAFT_SNAPSHOT_META_FILE;
  private static final String META_COPY = "meta-copy";
  private static final int META_KIND = 21;

  /// Checks the newest snapshot, which is the only one that the library loads.
  ///
  /// @param stateKind of the [SealedFile] with the state
  /// @throws CorruptRaftFileException if a file of it is missing or not what was written
  static SnapshotFiles checkNewest(Path snapshots, int stateKind) throws IOException {
    long index = newestIndex(snapshots);
    if (index == 0) {
      return NONE;
    }
    Path directory = directory(snapshots, index);
    var _ = new SealedFile(directory.resolve(STATE), stateKind).read();
    Path meta = directory.resolve(META);
    if (!Files.isRegularFile(meta)) {
      throw new CorruptRaftFileException(meta, 0, "the file is gone");
    }
    boolean hasCopy = Files.exists(directory.resolve(META_COPY));
    if (!isMeta(read(meta), index) || (hasCopy && !metaCopy(directory).read().equals(read(meta)))) {
      throw new CorruptRaftFileException(meta, 0, "checksum mismatch");
    }
    return hasCopy ? of(directory, index) : seal(directory, index);
  }

  /// Writes the checksummed copy of the library's file; durable on return.
  static SnapshotFiles seal(Path directory, long index) throws IOException {
    metaCopy(directory).replace(read(directory.resolve(META)));
    return of(directory, index);
  }

  /// The index, term and members of a snapshot that was checked; null if there is no snapshot.
  @Nullable SnapshotMeta meta() throws IOException {
    ByteBuffer file = files.get(META);
    if (file == null) {
      return null;
    }
    int messageAt = file.getInt(0) + 2 * Integer.BYTES;
    return LocalSnapshotPbMeta.parseFrom(file.duplicate().position(messageAt)).getMeta();
  }

  /// Writes again each file that is no longer what it was.
  void repair(Path snapshots) throws IOException {
    Path directory = directory(snapshots, index);
    for (Map.Entry<String, ByteBuffer> each : files.entrySet()) {
      Path file = directory.resolve(each.getKey());
      if (!holds(file, each.getValue())) {
        LOG.warn(
            "Raft snapshot file is corrupt; rewritten from memory. Check the disk file={}", file);
        Files.createDirectories(directory);
        SealedFile.replace(file, each.getValue().duplicate());
      }
    }
  }

  private static boolean holds(Path file, ByteBuffer bytes) throws IOException {
    try {
      return Files.isRegularFile(file) && read(file).equals(bytes);
    } catch (CorruptRaftFileException _) {
      return false;
    }
  }

  private static SnapshotFiles of(Path directory, long index) throws IOException {
    Map<String, ByteBuffer> files = new TreeMap<>();
    for (String name : List.of(STATE, META, META_COPY)) {
      if (Files.exists(directory.resolve(name))) { // a download writes the state last
        files.put(name, read(directory.resolve(name)));
      }
    }
    return new SnapshotFiles(index, files);
  }

  private static long newestIndex(Path snapshots) throws IOException {
    if (Files.notExists(snapshots)) {
      return 0;
    }
    try (Stream<Path> entries = Files.list(snapshots)) {
      return entries
          .map(entry -> String.valueOf(entry.getFileName()))
          .filter(name -> name.matches(Snapshot.JRAFT_SNAPSHOT_PREFIX + "\\d{1,18}"))
          .mapToLong(
              name -> Long.parseLong(name.substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length())))
          .max()
          .orElse(0);
    }
  }

  /// All that can be checked without the copy. The library's own reader allocates whatever a
  /// corrupt length says. The file is the name of the message and the message, each behind its
  /// length.
  private static boolean isMeta(ByteBuffer file, long index) {
    ByteBuffer name =
        StandardCharsets.UTF_8.encode(LocalSnapshotPbMeta.getDescriptor().getFullName());
    int messageAt = name.limit() + 2 * Integer.BYTES;
    if (file.limit() < messageAt
        || file.getInt(0) != name.limit()
        || !file.slice(Integer.BYTES, name.limit()).equals(name)
        || file.getInt(messageAt - Integer.BYTES) != file.limit() - messageAt) {
      return false;
    }
    try {
      LocalSnapshotPbMeta parsed = LocalSnapshotPbMeta.parseFrom(file.position(messageAt));
      SnapshotMeta meta = parsed.getMeta();
      return meta.getLastIncludedIndex() == index
          && meta.getPeersCount() > 0
          && meta.getPeersList().stream().allMatch(peer -> new PeerId().parse(peer))
          && parsed.getFilesCount() == 1
          && parsed.getFiles(0).getName().equals(STATE);
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }

  private static Path directory(Path snapshots, long index) {
    return snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index);
  }

  private static SealedFile metaCopy(Path directory) {
    return new SealedFile(directory.resolve(META_COPY), META_KIND);
  }

  private static ByteBuffer read(Path file) throws IOException {
    return ByteBuffer.wrap(SealedFile.readAll(file));
  }
}
