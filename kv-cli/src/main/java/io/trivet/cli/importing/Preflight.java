package io.trivet.cli.importing;

import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks a source against the target before anything is flushed or loaded: corrupt files, unknown
/// formats, unsupported types and missing databases. It also prints what will not be imported.
///
/// Threads: one.
final class Preflight {
  private static final String UNCHANGED = "The target was not changed";
  private static final int SHOW_MASK = 0x3FF;
  private static final int MOST_REASONS_SHOWN = 10;

  /// Commands that do not need the selected database to exist.
  private static final Set<String> KEYLESS =
      Set.of("PING", "FLUSHALL", "FLUSHDB", "SWAPDB", "FUNCTION", "SCRIPT", "CLUSTER", "TRIMSLOTS");

  private final DatabaseMap map;
  private final int targetDatabases;
  private final Rejects rejects;
  private final Progress progress;

  /// @throws IOException if the map names a database that the target lacks
  Preflight(DatabaseMap map, int targetDatabases, Rejects rejects, Progress progress)
      throws IOException {
    this.map = map;
    this.targetDatabases = targetDatabases;
    this.rejects = rejects;
    this.progress = progress;
    if (!map.isAll()) {
      for (int database : map.targets(targetDatabases)) {
        if (database >= targetDatabases) {
          throw new IOException(
              "%s, only 0 to %d. Change --db".formatted(lacks(database), targetDatabases - 1));
        }
      }
    }
  }

  /// Reads files to their end.
  void checkFiles(DataFiles files) throws IOException {
    Findings findings = new Findings(files, true);
    findings.print();
    findings.requireNoRejects();
  }

  /// The same for a snapshot of a running source, after [#checkServers].
  void checkSnapshot(DataFiles snapshot) throws IOException {
    new Findings(snapshot, false).requireNoRejects();
  }

  /// Checks the databases that running primaries report.
  void checkServers(List<SourceNode> nodes) throws IOException {
    Map<Integer, Long> keys = new TreeMap<>();
    for (SourceNode node : nodes) {
      node.databases().forEach((database, count) -> keys.merge(database, count, Long::sum));
    }
    Map<String, Long> reasons = new TreeMap<>();
    keys.forEach((database, count) -> {
      describe(database, "%,d keys".formatted(count));
      if (isLacking(map.toTarget(database))) {
        reasons.put(lacks(map.toTarget(database)), count);
      }
    });
    refuse(reasons, "");
  }

  private void describe(int database, String contents) {
    int target = map.toTarget(database);
    String fate =
        target == DatabaseMap.EXCLUDED
            ? ", skipped because --db does not name it"
            : target == database ? "" : ", into database " + target;
    progress.say("Source database %d: %s%s.".formatted(database, contents, fate));
  }

  private boolean isLacking(int database) {
    return database != DatabaseMap.EXCLUDED && database >= targetDatabases;
  }

  private static String lacks(int database) {
    return "the target has no database " + database;
  }

  private void refuse(Map<String, Long> reasons, String list) throws IOException {
    if (reasons.isEmpty()) {
      return;
    }
    String text =
        reasons.entrySet().stream()
            .limit(MOST_REASONS_SHOWN)
            .map(reason -> "\n  %,d: %s".formatted(reason.getValue(), reason.getKey()))
            .collect(Collectors.joining());
    long count = reasons.values().stream().mapToLong(each -> each).sum();
    String event = "%,d keys or commands would be rejected%s:%s".formatted(count, list, text);
    if (rejects.areAccepted()) {
      progress.say(event);
      return;
    }
    boolean lacksDatabase = text.contains("the target has no database");
    throw new IOException(
        "%s\n%s. %s, or pass --accept-rejects to import the rest"
            .formatted(
                event,
                UNCHANGED,
                lacksDatabase
                    ? "Raise the target's databases setting, select or map databases with --db"
                    : "Remove these keys from the source"));
  }

  /// What one pass over files has found.
  private final class Findings implements FileRecords.Reader, SnapshotReader.Sink {
    private final Warnings warnings = new Warnings();
    private final Map<String, Long> reasons = new TreeMap<>();

    /// The keys and the commands of each source database.
    private final Map<Integer, long[]> counts = new TreeMap<>();

    private final boolean isWholeSource;
    private RedisInput input = new RedisInput(_ -> InputStream.nullInputStream(), 0);
    private long records;
    private int selected;
    private boolean isInTransaction;

    Findings(DataFiles files, boolean isWholeSource) throws IOException {
      this.isWholeSource = isWholeSource;
      progress.begin("checking", files.bytes(), "records");
      var _ = FileRecords.read(files, this, UNCHANGED);
      warnings.print(progress);
    }

    void print() {
      counts.forEach((database, count) ->
          describe(
              database,
              "%,d keys".formatted(count[0])
                  + (count[1] == 0 ? "" : " and %,d commands".formatted(count[1]))));
    }

    void requireNoRejects() throws IOException {
      refuse(reasons, rejects.areAccepted() ? "" : " (listed in " + rejects.file() + ")");
    }

    @Override
    public void snapshot(RedisInput from) throws IOException {
      input = from;
      SnapshotReader.read(from, this);
    }

    @Override
    public void key(int database, Bytes key, long expiresAtMs, Value value) throws IOException {
      count(database, 0, key);
      int target = map.toTarget(database);
      if (target < targetDatabases && value instanceof Value.Foreign(String what)) {
        reject(new Place(target, key), what);
      }
    }

    @Override
    public void library(Bytes code) {}

    @Override
    public void warning(String text) {
      warnings.add(text);
    }

    @Override
    public void clusterNode() {
      if (isWholeSource) {
        warnings.addOnce(Warnings.CLUSTER_NODE);
      }
    }

    @Override
    public void command(RedisInput from) throws IOException {
      input = from;
      Request request = Request.of(CommandReader.read(from));
      switch (request.name()) {
        case "MULTI", "EXEC" -> isInTransaction = request.name().equals("MULTI");
        case "SELECT" -> {
          from.require(request.word(1).toString().matches("\\d{1,9}"), "an invalid SELECT");
          selected = (int) request.number(1);
        }
        default -> {
          if (!KEYLESS.contains(request.name())) {
            count(selected, 1, request.word(1));
            checkDestination(request);
          }
          if (request.name().equals("XADD") && request.find("IDMPAUTO", 2) >= 0) {
            warnings.addOnce(
                "The target will not recognize retries of earlier XADD IDMPAUTO calls");
          }
        }
      }
    }

    @Override
    public boolean isInTransaction() {
      return isInTransaction;
    }

    private void checkDestination(Request request) throws IOException {
      int at = request.destinationDatabase();
      if (at > 0 && request.word(at).toString().matches("\\d{1,9}")) {
        int target = map.toTarget(request.number(at));
        if (isLacking(target)) {
          reject(
              new Place(target, request.word(request.name().equals("MOVE") ? 1 : 2)),
              lacks(target));
        }
      }
    }

    private void count(int database, int kind, Bytes key) throws IOException {
      counts.computeIfAbsent(database, _ -> new long[2])[kind]++;
      if ((++records & SHOW_MASK) == 0) {
        progress.advance(input.position(), records);
      }
      int target = map.toTarget(database);
      if (isLacking(target)) {
        reject(new Place(target, key), lacks(target));
      }
    }

    /// Accepted rejects are listed by the import itself.
    private void reject(Place place, String reason) throws IOException {
      if (!rejects.areAccepted()) {
        if (reasons.isEmpty()) {
          rejects.clear();
        }
        rejects.add(place, reason);
      }
      reasons.merge(reason, 1L, Long::sum);
    }
  }
}
