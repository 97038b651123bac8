package io.trivet.it.nemesis;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Looks for what a settled [ElasticCluster] still has although its map does not call for it:
/// directories, listening ports, pinned WAL, and processes of removed nodes.
///
/// A pin cannot be seen from outside, but its effect can: with `wal-keep-size 0` and further
/// writes, every copy must delete all the segments that it has now.
///
/// Threads: the test thread.
final class Leftovers {
  private static final long LOOK_MS = 200;
  private static final int FILLER_BYTES = 1 << 19;

  /// Few enough that no pin expires for lack of disk space.
  private static final int MOST_FILLERS = 24;

  private static final Set<String> OF_COPY = Set.of("raft", "wal", "checkpoint", "group");
  private static final Set<String> OF_VOTER = Set.of("raft");

  private final Scene scene;
  private final ElasticCluster cluster;
  private final ClusterRequests requests;

  /// The segments that a copy had at first.
  private record OldWal(Member member, int shard, List<File> segments) {}

  Leftovers(Scene scene) {
    this.scene = scene;
    this.cluster = ElasticCluster.of(scene);
    this.requests = new ClusterRequests(scene);
  }

  /// What is still there after that time, a line each.
  List<String> find(long withinMs) throws InterruptedException {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    List<OldWal> wals = releaseWals();
    for (int look = 0; ; look++) {
      if (look < MOST_FILLERS) {
        fillWals();
      }
      Nemesis.last(LOOK_MS);
      List<String> found = new ArrayList<>();
      for (Member member : cluster.members()) {
        found.addAll(cluster.lists(member) ? ofNode(member) : ofRemoved(member));
      }
      wals.forEach(wal -> found.addAll(pinned(wal)));
      if (found.isEmpty() || System.nanoTime() > endNs) {
        return found;
      }
    }
  }

  private List<OldWal> releaseWals() throws InterruptedException {
    List<OldWal> wals = new ArrayList<>();
    for (int number : cluster.hosts(0)) {
      Member member = cluster.members().get(number - 1);
      String[] words = {"CONFIG", "SET", "wal-keep-size", "0", "checkpoint-interval-ms", "250"};
      scene.await(
          member + " does not take CONFIG SET",
          TimeUnit.SECONDS.toMillis(10),
          () ->
              Question.ask(scene.ground(), cluster, scene.ground().client(number), words)
                  .equals("OK"));
      for (MapShard shard : cluster.map().shards()) {
        if (shard.isCopy(ElasticCluster.id(member))) {
          List<File> segments =
              entries(directory(member, shard).resolve("wal"))
                  .filter(file -> file.getName().matches("\\p{XDigit}+\\.wal"))
                  .toList();
          if (segments.isEmpty()) {
            scene.note(member + " has no WAL segment of shard " + shard.number());
          }
          wals.add(new OldWal(member, shard.number(), segments));
        }
      }
    }
    return wals;
  }

  private void fillWals() throws InterruptedException {
    for (int shard : cluster.shards()) {
      String key =
          IntStream.iterate(0, number -> number + 1)
              .mapToObj(number -> "filler:" + number)
              .filter(each -> cluster.shard(each) == shard)
              .findFirst()
              .orElseThrow();
      requests.insist(List.of("SET", key, "x".repeat(FILLER_BYTES)));
    }
  }

  private static List<String> pinned(OldWal wal) {
    List<String> kept = wal.segments().stream().filter(File::exists).map(File::getName).toList();
    return kept.isEmpty()
        ? List.of()
        : List.of(
            "%s does not prune the WAL of shard %d: %s".formatted(wal.member(), wal.shard(), kept));
  }

  /// A removed node keeps its files. One that has lost them cannot know that it was removed.
  private static List<String> ofRemoved(Member member) {
    member.start();
    boolean hasStopped = member.isParked() || member.hasLeft() || !ElasticCluster.hasMap(member);
    return hasStopped ? List.of() : List.of(member + " was removed and has not exited");
  }

  private List<String> ofNode(Member member) {
    ClusterMap map = cluster.map();
    return Stream.concat(
            directories(map, member).stream().map(name -> member + " has " + name),
            ports(map, member).stream().map(port -> member + " listens on port " + port))
        .toList();
  }

  private static List<String> directories(ClusterMap map, Member member) {
    NodeId id = ElasticCluster.id(member);
    Set<String> wanted = new HashSet<>(map.runsKeeper(id) ? Set.of("keeper") : Set.of());
    List<String> found = new ArrayList<>();
    for (MapShard shard : map.shardsOf(id)) {
      Path directory = directory(member, shard);
      String name = String.valueOf(directory.getFileName());
      wanted.add(name);
      Stream.concat(
              subdirectoriesBeside(directory, shard.isCopy(id) ? OF_COPY : OF_VOTER),
              entries(directory.resolve("checkpoint"))
                  .map(file -> "checkpoint/" + file.getName())
                  .filter(file -> file.contains("/spool-")))
          .forEach(each -> found.add(name + "/" + each));
    }
    subdirectoriesBeside(TrivetNodes.data(member), wanted).forEach(found::add);
    return found;
  }

  /// A port that a member has left answers MOVED for as long as the map lists it.
  private List<Integer> ports(ClusterMap map, Member member) {
    Ground ground = scene.ground();
    int number = member.number();
    NodeId id = ElasticCluster.id(member);
    int own = ground.client(number).getPort();
    Set<Integer> wanted =
        new HashSet<>(Set.of(own, ground.peer(number).getPort(), ground.metrics(number).getPort()));
    map.shardsOf(id).forEach(shard -> wanted.add(own + shard.portOffset(id)));
    map.freedPorts().stream()
        .filter(port -> port.node().equals(id))
        .forEach(port -> wanted.add(own + port.portOffset()));
    return Command.run(ground.at(number, List.of("ss", "-Hltn")))
        .lines()
        .map(line -> line.split("\\s+")[3])
        .map(address -> Integer.valueOf(address.substring(address.lastIndexOf(':') + 1)))
        .filter(port -> !wanted.contains(port))
        .toList();
  }

  private static Path directory(Member member, MapShard shard) {
    return TrivetNodes.data(member).resolve("shard-" + shard.number());
  }

  private static Stream<String> subdirectoriesBeside(Path directory, Set<String> wanted) {
    return entries(directory)
        .filter(File::isDirectory)
        .map(File::getName)
        .filter(name -> !wanted.contains(name));
  }

  private static Stream<File> entries(Path directory) {
    File[] files = directory.toFile().listFiles();
    return files == null ? Stream.empty() : Stream.of(files).sorted();
  }
}
