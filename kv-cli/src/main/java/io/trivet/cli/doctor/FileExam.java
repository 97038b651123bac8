package io.trivet.cli.doctor;

import io.trivet.cli.node.Amounts;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.ConfiguredNode;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.UnfinishedRestore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Looks at the configuration and the `dir` of a node. It only reads, and takes no lock.
final class FileExam {
  private static final String UNSEEN =
      "lag, fsync latency, memory use and backups, which only a running node reports";
  private static final long CLOCK_SLACK_MS = Duration.ofMinutes(1).toMillis();

  private final ConfiguredNode config;
  private final String id;
  private final Path dir;
  private final long nowMs;
  private final List<Finding> found = new ArrayList<>();
  private final List<Samples.Sample> samples = new ArrayList<>();
  private boolean hasUsersInMap;

  private FileExam(ConfiguredNode config, long nowMs) {
    this.config = config;
    this.id = setting("node-id").isEmpty() ? "the node" : setting("node-id");
    this.dir = config.dir().toAbsolutePath().normalize();
    this.nowMs = nowMs;
  }

  /// The nodes of some configuration files.
  ///
  /// @param overrides words as behind `kv server FILE`
  static Checkup of(List<Path> files, List<String> overrides, long nowMs) {
    List<Patient> nodes = files.stream().map(file -> examine(file, overrides, nowMs)).toList();
    return new Checkup(
        "the files of " + (files.size() == 1 ? "a node" : files.size() + " nodes"),
        nodes,
        null,
        UNSEEN,
        nowMs / 1000);
  }

  private static Patient examine(Path file, List<String> overrides, long nowMs) {
    try {
      return new FileExam(ConfiguredNode.read(file, overrides), nowMs).patient();
    } catch (IOException e) {
      return Patient.unknown(
          file.toString(),
          "-",
          Finding.problem(
              "settings",
              String.join("; ", String.valueOf(e.getMessage()).lines().toList()),
              "The node will not start until this is fixed."));
    }
  }

  private Patient patient() {
    config
        .warnings()
        .forEach(text ->
            warning("settings", "will warn at startup: " + text, "Correct its configuration."));
    if (!config.tlsProblem().isEmpty()) {
      problem(
          "certificate",
          "cannot use its files: " + config.tlsProblem(),
          "The node will not start until this is fixed.");
    } else if (config.certificateEndMs() != 0) {
      sample("trivet_tls_valid_seconds", (config.certificateEndMs() - nowMs) / 1000.0);
    }
    found.addAll(GroupChecks.ofHosts("the group", config.memberHosts()));
    try {
      folder();
    } catch (IOException e) {
      problem(
          "files",
          "cannot be read: " + FileFailure.text(e),
          "If permission is denied, run this as the server's user.");
    } catch (UncheckedIOException e) {
      problem(
          "files",
          "cannot be read: " + FileFailure.text(Objects.requireNonNull(e.getCause())),
          "If permission is denied, run this as the server's user.");
    }
    Map<String, String> info =
        Map.of(
            "total_system_memory",
            Long.toString(config.machineBytes()),
            PeerPortChecks.PROTECTION,
            hasUsersInMap ? "" : config.peerProtection());
    return new Patient(
        id,
        dir.toString(),
        info,
        config.settings(),
        new Samples(samples),
        Patient.ClockOffset.UNKNOWN,
        found);
  }

  private void folder() throws IOException {
    if (Files.notExists(dir)) {
      warning(
          "files",
          "has no dir " + dir,
          "It would start empty. Check that its volume is mounted. A relative dir is resolved from the current directory.");
      return;
    }
    if (Files.getPosixFilePermissions(dir).contains(PosixFilePermission.OTHERS_READ)) {
      warning("files", "has a dir that every user can read", "chmod o-rwx " + dir);
    }
    sample("trivet_disk_free_bytes", (double) Files.getFileStore(dir).getUsableSpace());
    try {
      UnfinishedRestore.requireNoneIn(dir);
    } catch (IOException e) {
      problem(
          "files",
          "does not start: " + e.getMessage(),
          "Follow that advice, or wait until the operation has finished.");
    }
    kind();
    map();
    contents();
  }

  /// Whether the configuration is of the kind of node that wrote the folder.
  private void kind() {
    boolean isOfCluster = Files.exists(dir.resolve("map"));
    boolean wantsCluster = setting("cluster-enabled").equals("yes");
    if (wantsCluster && Files.exists(dir.resolve("conversion"))) {
      return; // its next start converts the directory
    }
    if (isOfCluster && !wantsCluster) {
      problem("files", "has the dir of a node of a cluster", "Put cluster-enabled yes back.");
    } else if (!isOfCluster && wantsCluster && Files.exists(dir.resolve("wal"))) {
      problem(
          "files",
          "has cluster-enabled yes, but the data of a standalone node",
          "Remove that directive, or give the cluster a separate dir. To keep the data, use kv"
              + " cluster create --from.");
    } else if (Files.exists(dir.resolve("group")) && setting("group-member").isEmpty()) {
      problem("files", "has the dir of a member of a group", "Put its group-member lines back.");
    }
  }

  private void map() {
    ClusterMap map;
    try {
      map = new MapFile(dir.resolve("map")).read();
    } catch (IOException e) {
      problem(
          "files",
          "cannot use " + FileFailure.text(e),
          "The node will not start until this is fixed.");
      return;
    }
    if (map == null) {
      return;
    }
    hasUsersInMap = map.settings().containsKey("users");
    String exclusion = config.peerVersions().exclusion("the cluster", map.peerVersion());
    if (exclusion != null) {
      problem(
          "versions", "is too old: " + exclusion, "The node will not start until this is fixed.");
    }
    if (map.nodes().stream().noneMatch(node -> node.id().text().equals(id))) {
      problem(
          "files",
          "is not in the map of its dir",
          "Put its node-id back, or give it a dir of its own.");
    }
    for (MapShard shard : map.shards()) {
      List<String> hosts =
          shard.wanted().stream()
              .map(member -> Objects.requireNonNull(map.node(member)).peerAddress().host())
              .toList();
      found.addAll(GroupChecks.ofHosts("shard " + shard.number(), hosts));
    }
  }

  /// Such a log has no segment until its first frame, as after a restore or an import.
  private static boolean beginsBehindImage(Path wal) throws IOException {
    return Files.isDirectory(wal) && LogBeginning.ofLogWithoutFrames(RealDisk.at(wal)) != null;
  }

  /// Of `DIR/wal` and `DIR/checkpoint`, and of the same in the folder of each shard.
  private void contents() throws IOException {
    long tableBytes = 0;
    long newestMs = 0;
    for (Path data : Stream.concat(Stream.of(dir), list(dir, "shard-\\d+").stream()).toList()) {
      if (setting("persistence").equals("none") && DataDirectory.hasData(data)) {
        problem(
            "files",
            "has persistence none, and data in " + data,
            "That data is not served: remove the directive, or move checkpoint and wal away.");
      }
      List<Path> tables = list(data.resolve("checkpoint"), ".*\\.(sst|blob)");
      List<Path> segments = list(data.resolve("wal"), "\\d+\\.wal");
      if (!tables.isEmpty() && segments.isEmpty() && !beginsBehindImage(data.resolve("wal"))) {
        problem(
            "files",
            "has a checkpoint but no WAL in " + data,
            "Put the wal directory back, or restore a backup.");
      }
      for (Path cut : list(data.resolve("wal"), "(diverged|lost)-.*\\.wal")) {
        warning(
            "files",
            "has writes that were truncated from its WAL",
            "See them with kv log show " + cut + ", then delete that file.");
      }
      tableBytes += tables.stream().mapToLong(file -> file.toFile().length()).sum();
      newestMs =
          segments.stream()
              .mapToLong(file -> file.toFile().lastModified())
              .reduce(newestMs, Math::max);
    }
    for (Path aside : list(dir, "set-aside-shard-.*")) {
      warning(
          "files",
          "has set aside a copy that may hold writes which no other copy has",
          "See them with kv log show " + aside + ", then delete that directory.");
    }
    sample("trivet_rocksdb_files_bytes", (double) tableBytes);
    if (newestMs - nowMs > CLOCK_SLACK_MS) {
      warning(
          "clock",
          "has a WAL that is dated %s in the future"
              .formatted(Amounts.time((newestMs - nowMs) / 1000.0)),
          "The clock was wrong then or is now. Correct it before starting the node, because key expiry depends on it.");
    }
  }

  private static List<Path> list(Path folder, String names) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches(names))
          .sorted()
          .toList();
    }
  }

  private String setting(String name) {
    return config.settings().getOrDefault(name, "");
  }

  private void sample(String name, double value) {
    samples.add(new Samples.Sample(name, "", value));
  }

  private void problem(String topic, String what, String cure) {
    found.add(Finding.problem(topic, id + " " + what, cure));
  }

  private void warning(String topic, String what, String cure) {
    found.add(Finding.warning(topic, id + " " + what, cure));
  }
}
