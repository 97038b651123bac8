package io.trivet.raft.jraft;

import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one member of one group keeps on disk: who it is, its votes, its log and its snapshots.
///
/// A directory is made once, for one identity. A member whose directory is gone or incomplete does
/// not start under that identity: it forgot what it promised (I6, H8). It comes back under another
/// generation, with a new directory ([FreshMember]), and counts after a change of the membership.
///
/// ```
/// attempt    of `UnfinishedDirectory`, kept for whoever reads the directory
/// founders   Founders
/// member     SealedFile kind 2: "GROUP HOST:PORT:GENERATION" in UTF-8; written last when the directory is made
/// votes      SealedFile kind 1: HardState
/// log        RaftLogFile
/// snapshot/  the library's, our part of it a SealedFile
/// progress   PeerProgress; may be missing
/// lock       held while the directory is open
/// ```
///
/// A directory that is corrupt, rolled back or replaced is renamed, never deleted ([#renew]).
///
/// Threads: opened and closed by one thread.
public final class RaftDirectory implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RaftDirectory.class);
  private static final int MEMBER_KIND = 2;
  private static final Pattern IDENTITY = Pattern.compile("(.+) (\\S+):(\\d{1,5}):\\d+");

  private final Path path;
  private final FileChannel lock;

  /// Whose a directory is, in whichever generation.
  ///
  /// @param peer where the other members reach it
  public record Owner(String groupId, NodeAddress peer) {}

  private RaftDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /// Makes the directory of a new member by hand, without founders; durable on return.
  ///
  /// @throws IOException if there is anything in it already
  public static void create(Path path, String groupId, PeerAddress self) throws IOException {
    Files.createDirectories(path);
    try (Stream<Path> content = Files.list(path)) {
      if (content.findAny().isPresent()) {
        throw new FileSystemException(path.toString(), null, "not empty, so not a new member's");
      }
    }
    fill(path, groupId, self, Founders.NONE);
    SealedFile.syncName(path);
  }

  /// Writes the files of a new member; they and their names in the directory are durable on return.
  static void fill(Path path, String groupId, PeerAddress self, Founders founders)
      throws IOException {
    Files.createDirectory(path.resolve("snapshot"));
    founders.write(path.resolve("founders"));
    RaftLogFile.create(path.resolve("log"));
    HardState.NONE.write(path.resolve("votes"));
    byte[] identity = identity(groupId, self).getBytes(StandardCharsets.UTF_8);
    member(path).replace(ByteBuffer.wrap(identity));
  }

  /// The member whose directory it is: `self` with the generation on disk.
  ///
  /// @throws CorruptRaftFileException if that is not to be read, or it is of another member
  static PeerAddress identity(Path path, String groupId, PeerAddress self) throws IOException {
    String found = readIdentity(path);
    try {
      int generation = Integer.parseInt(found.substring(found.lastIndexOf(':') + 1));
      PeerAddress identity = self.withGeneration(generation);
      if (found.equals(identity(groupId, identity))) {
        return identity;
      }
    } catch (IllegalArgumentException e) {
      LOG.debug("invalid Raft member identity: {}", found, e);
    }
    throw CorruptRaftFileException.foreign(
        path.resolve("member"), "belongs to %s, not to %s".formatted(found, self));
  }

  /// Reads whose the directory is, and changes nothing.
  public static Owner owner(Path path) throws IOException {
    String found = readIdentity(path);
    Matcher parts = IDENTITY.matcher(found);
    if (!parts.matches()) {
      throw new CorruptRaftFileException(path.resolve("member"), 0, "names no member: " + found);
    }
    return new Owner(
        parts.group(1), new NodeAddress(parts.group(2), Integer.parseInt(parts.group(3))));
  }

  /// The attempts that a founder knows, of which it shares one with each other founder of its group
  /// and none with another group; empty for a member that came later, and if a file is damaged.
  public static Set<UUID> founding(Path path) throws IOException {
    try {
      return readIdentity(path).endsWith(":0")
          ? Set.copyOf(Founders.read(path.resolve("founders")).attempts().values())
          : Set.of();
    } catch (CorruptRaftFileException _) {
      return Set.of();
    }
  }

  /// Opens the directory of a member that ran before, or was just made.
  ///
  /// @throws CorruptRaftFileException if it is incomplete, or of another member
  /// @throws IOException if it is open already
  public static RaftDirectory open(Path path, String groupId, PeerAddress self) throws IOException {
    String found = readIdentity(path);
    if (!found.equals(identity(groupId, self))) {
      String whose = "belongs to %s, not to %s".formatted(found, identity(groupId, self));
      throw CorruptRaftFileException.foreign(path.resolve("member"), whose);
    }
    return lock(path);
  }

  /// Renames the directory to `NAME.set-aside-N` and makes one for a generation that was never
  /// used. Nothing is deleted. Durable on return.
  ///
  /// @param next the member under that generation
  /// @return where the old directory is now
  /// @throws IOException if the directory is open
  static Path renew(Path path, String groupId, PeerAddress next, RandomGenerator random)
      throws IOException {
    Path aside = unusedAside(path);
    UnfinishedDirectory unfinished;
    try (RaftDirectory _ = lock(path)) {
      unfinished = UnfinishedDirectory.open(path, random);
      Files.move(path, aside, StandardCopyOption.ATOMIC_MOVE);
    }
    unfinished.finish(groupId, next, Founders.alone(next, unfinished.attempt()));
    return aside;
  }

  /// Deletes the closed directory of a retired member, after its tombstone is written. Directories
  /// that were set aside stay.
  public static void delete(Path path) throws IOException {
    for (Path root : List.of(path, UnfinishedDirectory.pathOf(path))) {
      if (Files.exists(root)) {
        try (Stream<Path> walk = Files.walk(root)) {
          for (Path each : walk.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(each);
          }
        }
        SealedFile.syncName(root);
      }
    }
  }

  /// Copies the files to `NAME.set-aside-N`, for whoever investigates; returns that path.
  Path copyAside() throws IOException {
    Path aside = unusedAside(path);
    copy(path, aside);
    return aside;
  }

  /// Leaves out the lock, which closing any of its descriptors would release, and temporary files:
  /// [PeerProgress] may rename one at any time.
  private void copy(Path source, Path target) throws IOException {
    if (!Files.isDirectory(source)) {
      SealedFile.replace(target, ByteBuffer.wrap(Files.readAllBytes(source)));
      return;
    }
    Files.createDirectory(target);
    SealedFile.syncName(target);
    try (Stream<Path> entries = Files.list(source)) {
      for (Path entry : entries.toList()) {
        if (!entry.equals(path.resolve("lock")) && !SealedFile.isUnfinished(entry)) {
          copy(entry, target.resolve(source.relativize(entry)));
        }
      }
    }
  }

  /// Gives the directory to another generation of its member, which has seen that term and has not
  /// voted in it; durable on return. The identity comes first: the old one must keep its vote.
  void reassign(String groupId, PeerAddress next, long term) throws IOException {
    member(path).replace(StandardCharsets.UTF_8.encode(identity(groupId, next)));
    new HardState(term, "").write(path.resolve("votes"));
  }

  private static Path unusedAside(Path path) {
    int number = 1;
    while (Files.exists(aside(path, number))) {
      number++;
    }
    return aside(path, number);
  }

  /// The peer addresses that the intact files of a directory name; changes nothing.
  public static Set<NodeAddress> knownPeers(Path path) throws IOException {
    Set<String> names = new TreeSet<>(PeerProgress.read(path).names());
    try {
      names.addAll(Founders.read(path.resolve("founders")).attempts().keySet());
    } catch (CorruptRaftFileException e) {
      LOG.debug("cannot read the bootstrap members in {}", path, e);
    }
    return names.stream().map(Founders::address).collect(Collectors.toSet());
  }

  private static Path aside(Path path, int number) {
    return path.resolveSibling(path.getFileName() + ".set-aside-" + number);
  }

  private static RaftDirectory lock(Path path) throws IOException {
    FileChannel lock =
        FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!isLocked(lock)) {
      lock.close();
      throw new FileSystemException(path.toString(), null, "is open in another process");
    }
    return new RaftDirectory(path, lock);
  }

  /// Whether an earlier directory of this member was set aside.
  boolean hasPredecessor() {
    return Files.exists(aside(path, 1));
  }

  /// Reads the log.
  RaftLogFile openLog() throws IOException {
    return RaftLogFile.open(path.resolve("log"));
  }

  /// Reads with whom the group was formed.
  Founders openFounders() throws IOException {
    return Founders.read(path.resolve("founders"));
  }

  /// Reads the votes.
  FileMetaStorage openVotes(FileMetaStorage.Listener written) throws IOException {
    Path votes = path.resolve("votes");
    return new FileMetaStorage(votes, HardState.read(votes), written);
  }

  /// Where the library keeps its snapshots.
  Path snapshots() {
    return path.resolve("snapshot");
  }

  /// Lets another process open it.
  @Override
  public void close() throws IOException {
    lock.close();
  }

  private static boolean isLocked(FileChannel lock) throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  private static String readIdentity(Path path) throws IOException {
    return StandardCharsets.UTF_8.decode(member(path).read()).toString();
  }

  private static SealedFile member(Path path) {
    return new SealedFile(path.resolve("member"), MEMBER_KIND);
  }

  private static String identity(String groupId, PeerAddress self) {
    return "%s %s:%d:%d".formatted(groupId, self.host(), self.port(), self.generation());
  }
}
