package io.trivet.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the `dir` of a single node or a group member into that of a cluster node (ADR 0073).
///
/// ```
///  1. DIR/conversion is written     prepared; the node runs as before, and deleting the file cancels
///  2. DIR/map is written            from here on only a cluster node starts in DIR
///  3. DIR/wal -> DIR/shard-1/wal    and so on, one rename each
///  4. DIR/conversion is deleted     the node may open its data
/// ```
///
/// Each step is durable before the next begins, and a start after a crash repeats steps 2 to 4.
/// Files that are not the member's, such as `peers` or an `aclfile`, stay.
///
/// `conversion` is a [MetadataFile] with the first map as UTF-8 text. Persistent: never change,
/// never reuse.
///
/// Threads: one at a time. Blocks on the disk.
final class DirectoryConversion {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryConversion.class);

  static final String MARKER = "conversion";

  private static final int MARKER_KIND = 40;

  /// Earlier backups are not the cluster's, so their time must not keep its alert quiet.
  private static final String LAST_BACKUP = "last-backup";

  /// It names a timeline that the cluster does not continue.
  private static final String BACKUP_REPOSITORY = "backup-repository";

  private static final Pattern OF_MEMBER =
      Pattern.compile(
          "wal|checkpoint(\\.old|\\.new)?|incoming|image-[0-9a-f]{16}|group|group-data"
              + "|raft(\\.new|\\.set-aside-\\d+)?|corrupt(\\.new|-before-epoch-\\d+)?"
              + "|archive-claim");

  private final Disk root;
  private final Layout layout;
  private final MetadataFile marker;

  /// What a [Disk] cannot do in `dir`: directories, and the map's own format.
  interface Layout {
    /// The names of the files and directories in `dir`.
    List<String> names() throws IOException;

    /// Renames an entry of `dir` into the shard's directory, which is created if needed.
    void moveIntoShard(String name) throws IOException;

    /// Makes the names in the shard's directory durable.
    void syncShard() throws IOException;

    /// The node's map; null if it has none.
    @Nullable ClusterMap readMap() throws IOException;

    /// Replaces the node's map; durable on return.
    void writeMap(ClusterMap map) throws IOException;
  }

  DirectoryConversion(Disk root, Layout layout) {
    this.root = root;
    this.layout = layout;
    this.marker = new MetadataFile(root, MARKER, MARKER_KIND);
  }

  /// Whether an entry of `dir` moves into the shard's directory.
  static boolean isOfMember(String name) {
    return OF_MEMBER.matcher(name).matches();
  }

  /// Step 1; durable on return.
  void prepare(ClusterMap map) throws IOException {
    marker.replace(ByteBuffer.wrap(MapText.encode(map).getBytes(UTF_8)));
  }

  /// Takes step 1 back; durable on return.
  void cancel() throws IOException {
    marker.delete();
    root.syncDirectory();
  }

  /// The map of step 1; null if there is none. A corrupt one counts as missing.
  @Nullable ClusterMap prepared() throws IOException {
    try {
      ByteBuffer text = marker.read();
      return text == null ? null : MapText.decode(UTF_8.decode(text).toString());
    } catch (CorruptFrameException | MalformedMapException e) {
      LOG.warn(
          "the prepared conversion is unreadable and is ignored. Run kv cluster create --from again"
              + " file={} reason={}",
          root.describe(MARKER),
          e.getMessage());
      return null;
    }
  }

  /// The map with which [#finish] is due; null if there is nothing to convert. After step 2 the
  /// marker is not needed, so deleting it too late cannot leave the data in two places.
  @Nullable ClusterMap pending() throws IOException {
    List<String> names = layout.names();
    boolean isMarked = names.contains(MARKER);
    if (!isMarked && names.stream().noneMatch(DirectoryConversion::isOfMember)) {
      return null;
    }
    ClusterMap stored = layout.readMap();
    if (stored == null) {
      return prepared();
    }
    return ConvertedFrom.isUnfinished(stored) ? stored : null;
  }

  /// Steps 2 to 4. The map is written even if it is there: the process that wrote it may have died
  /// before its name was durable.
  void finish(ClusterMap map) throws IOException {
    layout.writeMap(map);
    for (String name : layout.names()) {
      if (isOfMember(name)) {
        layout.moveIntoShard(name);
      } else if (name.equals(LAST_BACKUP) || name.equals(BACKUP_REPOSITORY)) {
        root.delete(name);
      }
    }
    layout.syncShard();
    root.syncDirectory();
    cancel();
  }
}
