package io.trivet.server.node;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.trivet.raft.jraft.Tombstones;
import io.trivet.server.cluster.host.MemberStore;
import io.trivet.server.cluster.host.StoredClone;
import io.trivet.server.cluster.host.StoredMember;
import io.trivet.server.cluster.host.StoredMember.Data;
import io.trivet.server.failover.ClonedCopy;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.failover.QuorumMember;
import io.trivet.server.member.DataFiles;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.gc.HolderFile;
import io.trivet.storage.member.CloneInstall;
import io.trivet.storage.member.CorruptCopy;
import io.trivet.storage.member.VolatileClones;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories of a cluster node's members.
///
/// ```
///  DIR/shard-K/raft*        the vote
///  DIR/shard-K/enlistment   the member's record; missing until it has seen a roster
///  DIR/shard-K/clone/       of a split's child, until it becomes the copy
///  DIR/shard-K/...          all else is the copy
///  DIR/deleted-shard-K/     a deletion in progress; the next start finishes it
///  DIR/set-aside-shard-K-N/ files that may hold writes which no other copy has; never deleted
/// ```
///
/// The record is a [MetadataFile], little-endian: enlisted version i64, state of the copy u8 (0
/// none, 1 present, 2 dropped, 3 doubtful), copy version i64. A corrupt one counts as missing.
/// Persistent: never change, never reuse.
///
/// Threads: as [MemberStore] says.
final class ShardDirectories implements MemberStore {
  private static final Logger LOG = LoggerFactory.getLogger(ShardDirectories.class);

  static final String RECORD = "enlistment";

  private static final int RECORD_KIND = 23;
  private static final int RECORD_BYTES = 2 * Long.BYTES + 1;
  private static final List<Data> STATES =
      List.of(Data.NONE, Data.PRESENT, Data.DROPPED, Data.DOUBTFUL);
  private static final Pattern SHARD = Pattern.compile("shard-([1-9]\\d{0,8})");
  private static final String DELETED = "deleted-shard-";
  private static final String SET_ASIDE = "set-aside-shard-";
  private static final String CLONE = "clone";

  /// See [CorruptCopy#preserve].
  private static final String PRESERVED = CorruptCopy.NAME + "-before-epoch-";

  /// For the parent's next epoch, in which a clone without persistence gets its slots.
  private static final long VOLATILE_WAIT_MS = 5_000;

  private final Path root;
  private final Tombstones tombstones;
  private final VolatileClones volatileClones;

  /// @param root the node's `dir`
  ShardDirectories(Path root, Tombstones tombstones, VolatileClones volatileClones) {
    this.root = root;
    this.tombstones = tombstones;
    this.volatileClones = volatileClones;
  }

  /// The directory of a shard's member, in a node's `dir`.
  static Path of(Path root, int shard) {
    return root.resolve(name(shard));
  }

  /// The same, given the directory of another member on the node.
  static Path beside(Path member, int shard) {
    return member.resolveSibling(name(shard));
  }

  /// The shard whose member has a directory; 0 for any other.
  static int shardOf(Path member) {
    Matcher name = SHARD.matcher(String.valueOf(member.getFileName()));
    return name.matches() ? Integer.parseInt(name.group(1)) : 0;
  }

  /// How many copies are set aside in a node's `dir`; 0 if it cannot be listed.
  static int countSetAside(Path root) {
    String[] names = root.toFile().list((_, name) -> name.startsWith(SET_ASIDE));
    return names == null ? 0 : names.length;
  }

  private static String name(int shard) {
    return "shard-" + shard;
  }

  @Override
  public SortedMap<Integer, StoredMember> scan() throws IOException {
    SortedMap<Integer, StoredMember> found = new TreeMap<>();
    for (String name : names(root)) {
      Matcher shard = SHARD.matcher(name);
      if (name.startsWith(DELETED)) {
        finishDeletion(root.resolve(name));
      } else if (shard.matches() && Files.isDirectory(root.resolve(name))) {
        finishCloneChange(root.resolve(name));
        found.put(Integer.parseInt(shard.group(1)), read(root.resolve(name)));
      }
    }
    return found;
  }

  /// Deletes the data of the copies that a committed roster has dropped (E7). No member may be
  /// open.
  void clearDropped() throws IOException {
    for (Map.Entry<Integer, StoredMember> member : scan().entrySet()) {
      if (member.getValue().data() == Data.DROPPED) {
        clear(member.getKey(), false);
      }
    }
  }

  /// The node's other shards must not depend on that.
  private static void finishDeletion(Path directory) {
    try {
      HolderFile.deleteAndRelease(directory);
    } catch (IOException e) {
      LOG.warn(
          "cannot delete the files of a removed member, so their space stays in use. Delete the"
              + " directory dir={} reason={}",
          directory,
          e.toString());
    }
  }

  /// The member's start tries again, and the node's other shards must not depend on it.
  private static void finishCloneChange(Path directory) {
    try {
      CloneInstall.recover(directory);
    } catch (IOException e) {
      LOG.warn(
          "cannot finish adopting or deleting the clone of a split. Check the disk dir={} reason={}",
          directory,
          e.toString());
    }
  }

  private static StoredMember read(Path directory) {
    try {
      ByteBuffer bytes = Files.exists(directory.resolve(RECORD)) ? record(directory).read() : null;
      if (bytes != null && bytes.remaining() == RECORD_BYTES) {
        int data = Byte.toUnsignedInt(bytes.get(Long.BYTES));
        if (data < STATES.size()) {
          return new StoredMember(
              bytes.getLong(0), STATES.get(data), bytes.getLong(Long.BYTES + 1));
        }
      }
    } catch (IOException e) {
      LOG.warn(
          "a member's record is unreadable and will be rewritten from the roster; its data is kept"
              + " reason={}",
          e.getMessage());
    }
    // Beside a clone, member files are those of an adoption that was interrupted.
    boolean hasData =
        new DataFiles(directory).areThere()
            || (GroupNode.hasMemberFiles(directory) && !Files.exists(directory.resolve(CLONE)));
    return StoredMember.unrecorded(hasData);
  }

  /// {@inheritDoc} One whose identity is corrupt may be named, so it is set aside.
  @Override
  public @Nullable StoredClone findClone(int shard) throws IOException {
    Path directory = of(root, shard);
    if (!Files.exists(directory.resolve(CLONE))) {
      return null;
    }
    try {
      ClonedCopy clone = ClonedCopy.in(directory);
      if (clone != null) {
        return new StoredClone(clone.incarnation(), clone.parentEpoch());
      }
      discardClone(shard);
    } catch (CorruptFrameException _) {
      setAside(shard, directory.resolve(CLONE));
    }
    return null;
  }

  @Override
  public void adoptClone(int shard, long endSequence) throws IOException {
    volatileClones.adopt(of(root, shard), VOLATILE_WAIT_MS);
    ClonedCopy.adopt(of(root, shard), endSequence);
  }

  @Override
  public void discardClone(int shard) throws IOException {
    volatileClones.discard(of(root, shard));
    ClonedCopy.discard(of(root, shard));
  }

  @Override
  public void write(int shard, StoredMember member) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(RECORD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putLong(member.enlistedVersion()).put((byte) STATES.indexOf(member.data()));
    record(of(root, shard)).replace(bytes.putLong(member.copyVersion()).flip());
  }

  private static MetadataFile record(Path directory) throws IOException {
    return new MetadataFile(RealDisk.at(directory), RECORD, RECORD_KIND);
  }

  /// {@inheritDoc} The files are collected in one directory first, which a repetition continues.
  @Override
  public void clear(int shard, boolean keepsData) throws IOException {
    Path directory = of(root, shard);
    Path collected = root.resolve(keepsData ? SET_ASIDE + shard + ".new" : DELETED + shard);
    if (!keepsData) {
      HolderFile.deleteAndRelease(collected);
    }
    volatileClones.discardAdopted(directory);
    restrict(directory);
    setAsidePreserved(shard);
    for (String name : names(directory)) {
      if (!name.startsWith(QuorumMember.DIRECTORY)
          && !name.startsWith(RECORD)
          && !name.equals(CLONE)) {
        Files.createDirectories(collected);
        Files.move(directory.resolve(name), collected.resolve(name), ATOMIC_MOVE);
      }
    }
    if (Files.exists(collected)) {
      RealDisk.at(collected).syncDirectory();
      RealDisk.at(root).syncDirectory();
      RealDisk.at(directory).syncDirectory();
      if (keepsData) {
        setAside(shard, collected);
      } else {
        HolderFile.deleteAndRelease(collected);
      }
    }
  }

  /// A voter's directory has the default permissions, of which storage would warn when a copy
  /// opens.
  private static void restrict(Path directory) {
    try {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("cannot restrict {}; storage will try again", directory, e);
    }
  }

  @Override
  public void addTombstone(String groupId, long rosterVersion) throws IOException {
    tombstones.add(groupId, rosterVersion);
  }

  @Override
  public void delete(int shard, boolean keepsData) throws IOException {
    Path directory = of(root, shard);
    Path deleted = root.resolve(DELETED + shard);
    volatileClones.discard(directory);
    HolderFile.deleteAndRelease(deleted);
    if (!Files.exists(directory)) {
      return;
    }
    if (keepsData) {
      setAside(shard, directory);
      return;
    }
    setAsidePreserved(shard);
    Files.move(directory, deleted, ATOMIC_MOVE);
    RealDisk.at(root).syncDirectory();
    HolderFile.deleteAndRelease(deleted);
  }

  private void setAsidePreserved(int shard) throws IOException {
    for (String name : names(of(root, shard))) {
      if (name.startsWith(PRESERVED)) {
        setAside(shard, of(root, shard).resolve(name));
      }
    }
  }

  private void setAside(int shard, Path files) throws IOException {
    int number = 1;
    while (Files.exists(root.resolve(SET_ASIDE + shard + "-" + number))) {
      number++;
    }
    Path kept = root.resolve(SET_ASIDE + shard + "-" + number);
    Files.move(files, kept, ATOMIC_MOVE);
    RealDisk.at(root).syncDirectory();
    LOG.warn(
        "a copy that the shard no longer uses may hold writes that no other copy has, so it is"
            + " kept. Delete it when you no longer need it shard={} dir={}",
        shard,
        kept);
  }

  private static List<String> names(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
    }
  }
}
