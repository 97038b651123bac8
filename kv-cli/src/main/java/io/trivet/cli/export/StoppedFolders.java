package io.trivet.cli.export;

import io.trivet.cli.backup.SlotCoverage;
import io.trivet.cli.backup.SnapshotFolder;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.BackupPlace;
import io.trivet.server.SecondCopy;
import io.trivet.storage.disk.DirectoryLockedException;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.UnfinishedRestore;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The data that lies in folders on which no node runs: that of a single node, or of a group or a
/// cluster in the folders of its nodes.
final class StoppedFolders {

  /// As deep as the data of a shard lies in the folder of `kv cluster start`.
  private static final int DEPTH = 3;

  private static final Comparator<Snapshot> BY_PROGRESS =
      Comparator.comparingInt(Snapshot::epoch).thenComparingLong(Snapshot::sequence);

  private StoppedFolders() {}

  /// Snapshots of all that is there; of a shard with several copies, of the furthest.
  ///
  /// @param acceptsStale whether the folder of a data member may be missing
  /// @param lines hears which folders are taken
  /// @throws IOException if a node runs there, or the folders are not the whole of one thing
  static List<Snapshot> snapshots(
      List<Path> given,
      boolean acceptsStale,
      SnapshotFolder scratch,
      Consumer<String> lines,
      Consumer<String> warnings)
      throws IOException {
    List<List<Path>> shards = new ArrayList<>();
    List<String> absent = new ArrayList<>();
    List<List<MemberFolder>> found = List.copyOf(shards(given));
    for (List<MemberFolder> folders : found) {
      shards.add(copies(folders));
      absent.addAll(absent(folders));
    }
    if (!absent.isEmpty()) {
      String risk =
          "the export may lack acknowledged writes without the directory of "
              + String.join(", ", absent);
      if (!acceptsStale) {
        throw new IOException(risk + ": add it with --dir or, if it is lost, give --accept-stale");
      }
      warnings.accept(risk);
    }
    List<Snapshot> snapshots = furthest(shards, scratch, lines);
    if (found.getFirst().getFirst().shard() > 0 && !isOneShard(found, given)) {
      coverEachSlotOnce(found, snapshots);
    }
    Map<Integer, Snapshot> byShard = new LinkedHashMap<>();
    for (int i = 0; i < found.size(); i++) {
      byShard.put(found.get(i).getFirst().shard(), snapshots.get(i));
    }
    return scratch.finishTransactions(byShard, warnings);
  }

  /// A cluster that was stopped during a split may have some keys twice, or lack the new shard.
  /// Once the map shows the split, a copy's keys outside its range are stale.
  private static void coverEachSlotOnce(List<List<MemberFolder>> shards, List<Snapshot> snapshots)
      throws IOException {
    List<SlotSpan> spans = new ArrayList<>();
    for (int i = 0; i < shards.size(); i++) {
      Snapshot snapshot = snapshots.get(i);
      SlotSpan mapped = SlotCoverage.inMap(map(shards.get(i)), shards.get(i).getFirst().shard());
      if (mapped != null && snapshot.slots().contains(mapped)) {
        snapshot.keepOnly(mapped);
      }
      spans.add(snapshot.slots());
    }
    try {
      SlotCoverage.require(spans);
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + ": give the directories of all nodes, or start the cluster to finish it",
          e);
    }
  }

  /// Whether the folders of one shard were named themselves, and so only that shard is wanted.
  private static boolean isOneShard(Collection<List<MemberFolder>> shards, List<Path> given) {
    return shards.size() == 1 && Set.copyOf(paths(shards.iterator().next())).containsAll(given);
  }

  private static List<Path> copies(List<MemberFolder> folders) throws IOException {
    List<Path> copies = paths(folders.stream().filter(each -> !each.awaitsData()).toList());
    if (copies.isEmpty()) {
      throw new IOException(
          folders.getFirst().path()
              + " has no data since its restore: add the directory of the other data member with --dir");
    }
    return copies;
  }

  private static List<Snapshot> furthest(
      List<List<Path>> shards, SnapshotFolder scratch, Consumer<String> lines) throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    for (List<Path> copies : shards) {
      Map<Path, Snapshot> made = new LinkedHashMap<>();
      for (Path copy : copies) {
        made.put(copy, scratch.keep(snapshot(copy, scratch.next())));
      }
      Map.Entry<Path, Snapshot> best =
          Collections.max(made.entrySet(), Map.Entry.comparingByValue(BY_PROGRESS));
      lines.accept("%s as of sequence %d".formatted(best.getKey(), best.getValue().sequence()));
      snapshots.add(best.getValue());
    }
    return snapshots;
  }

  private static Snapshot snapshot(Path source, Path folder) throws IOException {
    SnapshotSettings settings =
        new SnapshotSettings(
            Runtime.getRuntime().maxMemory() / 4,
            new SystemClock(),
            Thread.ofPlatform().daemon().factory());
    try {
      return SnapshotMaker.ofStopped(source, folder, settings, StoppedFolders::packsAt);
    } catch (DirectoryLockedException e) {
      throw new IOException("a node runs in " + source + ": give its address instead of --dir", e);
    }
  }

  /// The folders of each shard. Folders of one shard give that alone only if they are named
  /// themselves.
  private static Collection<List<MemberFolder>> shards(List<Path> given) throws IOException {
    List<MemberFolder> found = new ArrayList<>();
    Set<Path> seen = new HashSet<>();
    for (Path folder : given) {
      for (Path member : members(folder)) {
        if (seen.add(member.toRealPath())) {
          found.add(MemberFolder.read(member));
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(given + " hold no copy of a shard");
    }
    SortedMap<Integer, List<MemberFolder>> shards = new TreeMap<>();
    found.forEach(each -> shards.computeIfAbsent(each.shard(), _ -> new ArrayList<>()).add(each));
    for (List<MemberFolder> folders : shards.values()) {
      requireOneGroup(folders);
    }
    if (shards.containsKey(0)) {
      if (shards.size() > 1 || found.size() > 2) {
        throw notOfOne(paths(found));
      }
      return shards.values();
    }
    if (isOneShard(shards.values(), given)) {
      return shards.values();
    }
    List<Integer> missing =
        map(found).shards().stream()
            .map(MapShard::number)
            .filter(number -> !shards.containsKey(number))
            .toList();
    if (!missing.isEmpty()) {
      throw new IOException(
          "there is no copy of the shards %s: give the directories of more nodes, each with --dir"
              .formatted(missing));
    }
    return shards.values();
  }

  /// Epochs tell which copy is further only within one group, and a restore founds a new one.
  private static void requireOneGroup(List<MemberFolder> folders) throws IOException {
    List<MemberFolder> strangers = List.of();
    for (int index = 0; index < folders.size(); index++) {
      MemberFolder one = folders.get(index);
      for (MemberFolder other : folders.subList(index + 1, folders.size())) {
        if (one.isOfSameNode(other)) {
          throw new IOException(
              "%s and %s are directories of the same node: give only the one that counts, with its own --dir, or move the other away"
                  .formatted(one.path(), other.path()));
        }
        if (!one.mayBeOfSameGroup(other)) {
          strangers = List.of(one, other);
        }
      }
    }
    if (!strangers.isEmpty()) {
      throw notOfOne(paths(strangers));
    }
  }

  private static IOException notOfOne(List<Path> folders) {
    return new IOException(
        "these are not the directories of one group or cluster, or are from before and after a restore: "
            + folders);
  }

  /// The data members of a shard or group whose folders are not among these, in words. No folder
  /// can tell that it is in sync: the others may have gone on without it.
  private static List<String> absent(List<MemberFolder> folders) throws IOException {
    MemberFolder any = folders.getFirst();
    if (any.shard() == 0 || Files.notExists(any.path().resolveSibling("map"))) {
      long owners =
          folders.stream().map(MemberFolder::owner).filter(Objects::nonNull).distinct().count();
      return owners == 1 ? List.of("the other data member of the group") : List.of();
    }
    ClusterMap map = map(folders);
    // Beside one in which a member has run, a restore's folder may be of a later group.
    List<MemberFolder> used = folders.stream().filter(folder -> folder.owner() != null).toList();
    List<MemberFolder> counted = used.isEmpty() ? folders : used;
    List<String> absent = new ArrayList<>();
    for (MapShard shard : map.shards()) {
      for (NodeId node : shard.copies()) {
        if (shard.number() == any.shard()
            && counted.stream().noneMatch(folder -> folder.isOf(node, shard, map))) {
          absent.add("shard %d on %s".formatted(shard.number(), node.text()));
        }
      }
    }
    return absent;
  }

  private static List<Path> paths(List<MemberFolder> folders) {
    return folders.stream().map(MemberFolder::path).toList();
  }

  private static List<Path> members(Path folder) throws IOException {
    UnfinishedRestore.requireNoneIn(folder);
    if (isMember(folder)) {
      return List.of(folder);
    }
    try (Stream<Path> below =
        Files.find(
            folder,
            DEPTH,
            (path, file) -> file.isDirectory() && !isLeftover(path) && isMember(path),
            FileVisitOption.FOLLOW_LINKS)) {
      List<Path> members = below.sorted().toList();
      if (members.isEmpty() && !isOfClusterNode(folder)) {
        throw new IOException(folder + " holds no data of a node");
      }
      for (Path member : members) {
        UnfinishedRestore.requireNoneIn(member);
        UnfinishedRestore.requireNoneIn(Objects.requireNonNull(member.getParent()));
      }
      return members;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Which may only vote.
  private static boolean isOfClusterNode(Path folder) throws IOException {
    try (Stream<Path> maps =
        Files.find(
            folder,
            DEPTH,
            (path, file) -> file.isRegularFile() && path.endsWith("map"),
            FileVisitOption.FOLLOW_LINKS)) {
      return maps.findAny().isPresent();
    }
  }

  /// A cluster node's directory that holds data but is no copy: one that it has set aside or is
  /// deleting, or the clone for a split.
  private static boolean isLeftover(Path folder) {
    String name = String.valueOf(folder.getFileName());
    String parent = String.valueOf(folder.toAbsolutePath().resolve("..").normalize().getFileName());
    return name.matches("(set-aside|deleted)-shard-.*")
        || (name.matches("clone(\\..*)?") && parent.matches("(.*-)?shard-\\d.*"));
  }

  private static boolean isMember(Path folder) {
    return DataDirectory.hasData(folder) || SecondCopy.awaitsData(folder);
  }

  /// The newest of their maps: a node that was down or has been removed has an older one.
  private static ClusterMap map(List<MemberFolder> members) throws IOException {
    ClusterMap last = null;
    for (Path member : paths(members)) {
      ClusterMap map = new MapFile(member.resolveSibling("map")).read();
      if (map == null || (last != null && !map.isOfSameCluster(last))) {
        throw new IOException(
            member + " is not stored with the map of the other directories' cluster");
      }
      last = last == null || map.version() > last.version() ? map : last;
    }
    return Objects.requireNonNull(last);
  }

  private static PackReader packsAt(String location) throws IOException {
    ObjectStore store = BackupPlace.tierStore(location);
    return PackReader.forBulkReads((pack, offset, length) -> store.get(pack.key(), offset, length));
  }
}
