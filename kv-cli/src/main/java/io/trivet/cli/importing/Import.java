package io.trivet.cli.importing;

import io.trivet.cli.ingest.Shards;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.node.TimeoutOption;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `kv import`: its command line.
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Imports data from the files or a running server of Redis, Valkey or Trivet.",
      "If the import is interrupted, repeat the command to resume it. The timeout applies to a target"
          + " that is down or full, and to a source that is busy or unreachable.",
      "Exit code 0: everything was imported. 1: keys were rejected, or the import failed."
    })
public final class Import implements Callable<Integer> {
  private static final int TIMEOUT_SECONDS = 120;
  private static final String CHECKED = "The checks passed. Nothing was imported.";

  @Spec private @Nullable CommandSpec spec;

  @Parameters(
      paramLabel = "SOURCE",
      description =
          "An RDB file, an AOF file or directory, or redis://[USER:PASSWORD@]HOST[:PORT][/DB]."
              + " Use rediss:// for TLS. For a cluster, name any node.")
  private String source = "";

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      description =
          "Address or URL of any node of the target. -h, -p, -u and -a also apply to the"
              + " target, never to the source (default: 127.0.0.1:6379).")
  private @Nullable String to;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Import an RDB file into the empty data directory of a stopped single node, which is"
              + " faster than --to. After an interruption, empty DIR and start again.")
  private @Nullable Path dir;

  @Option(
      names = "--db",
      paramLabel = "N[:TARGET]",
      split = ",",
      description =
          "Import only these databases, each into TARGET if given, as in --db 0,1:5. The target's"
              + " other databases are not changed (default: all).")
  private List<String> databases = new ArrayList<>();

  @Option(
      names = "--check",
      description = "Run only the checks that precede every import, and change nothing.")
  private boolean onlyChecks;

  @Option(
      names = "--flush",
      description =
          "Delete the target's keys and functions first; with --db, only the keys of those"
              + " databases.")
  private boolean flushes;

  @Option(
      names = "--merge",
      description = "Keep the target's keys, except those that the source also has.")
  private boolean merges;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      defaultValue = "kv-import",
      description =
          "Directory for rejects.txt and for buffered replication data (default:"
              + " ${DEFAULT-VALUE}).")
  private Path workDir = Path.of("");

  @Option(
      names = "--accept-rejects",
      description = "Import, cut over and exit with 0 even if some keys are rejected.")
  private boolean acceptsRejects;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "" + TIMEOUT_SECONDS,
      description = "Earlier name of --timeout (default: ${DEFAULT-VALUE}).")
  private int patienceSeconds;

  @Mixin private TimeoutOption timeout = new TimeoutOption(TIMEOUT_SECONDS);
  @Mixin private LiveOptions live = new LiveOptions();
  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private LoginOptions login = new LoginOptions(timeout);

  @Override
  public Integer call() throws IOException {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    ClientPort target;
    ClientPort running;
    DatabaseMap map;
    try {
      if (flushes && merges) {
        throw new IllegalArgumentException("--flush and --merge exclude each other");
      }
      server.exclude("--dir", dir != null);
      target = server.port(target(), login);
      ServerUrl url = live.source(source);
      running = url == null ? null : url.port(live.login().within(target.login().timeoutMs()));
      map = databaseMap(url == null ? null : url.database());
      if (dir != null && (running != null || flushes || merges || to != null)) {
        throw new IllegalArgumentException(
            "--dir needs an RDB file, and excludes --to, --flush and --merge");
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(line, e.getMessage(), e);
    }
    DataFiles files = running == null ? DataFiles.at(Path.of(source)) : null;
    boolean isTerminal = Stream.ofNullable(System.console()).anyMatch(Console::isTerminal);
    try (Progress progress = new Progress(line.getErr(), isTerminal, System::nanoTime);
        Rejects rejects = new Rejects(workDir.resolve("rejects.txt"), acceptsRejects)) {
      String summary =
          dir != null
              ? intoDirectory(dir, Objects.requireNonNull(files), map, rejects, progress)
              : intoRunning(target, files, running, map, rejects, progress, isTerminal);
      progress.end();
      line.getOut().println(summary);
      if (rejects.count() > 0) {
        line.getOut().println(rejects.summary());
      }
      line.getOut().flush();
      return rejects.areInTheWay() ? ExitCode.SOFTWARE : ExitCode.OK;
    }
  }

  private ServerUrl target() {
    try {
      return server.server(to);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e); // a usage error here, as released
    }
  }

  private DatabaseMap databaseMap(@Nullable Integer inUrl) {
    if (inUrl != null && !databases.isEmpty()) {
      throw new IllegalArgumentException("name databases either in the source URL or with --db");
    }
    return DatabaseMap.parse(inUrl == null ? databases : List.of(inUrl.toString()));
  }

  /// A failed import leaves the directory empty, so it needs no separate check.
  private String intoDirectory(
      Path directory, DataFiles files, DatabaseMap map, Rejects rejects, Progress progress)
      throws IOException {
    FolderImport folderImport = new FolderImport(files, map, rejects, progress);
    if (onlyChecks) {
      new Preflight(map, FolderImport.MOST_DATABASES, rejects, progress).checkFiles(files);
      return CHECKED;
    }
    return folderImport.run(directory);
  }

  /// @param files null if the source is `running`
  private String intoRunning(
      ClientPort target,
      @Nullable DataFiles files,
      @Nullable ClientPort running,
      DatabaseMap map,
      Rejects rejects,
      Progress progress,
      boolean isTerminal)
      throws IOException {
    Target.Mode mode = flushes ? Target.Mode.FLUSH : merges ? Target.Mode.MERGE : Target.Mode.EMPTY;
    long patienceMs = 1000L * timeout.secondsOr(patienceSeconds);
    // A cluster splits no shard while a client of this name is connected.
    ClientPort named = new ClientPort(target.address(), target.login().named("kv-import"));
    try (Target into = new Target(Shards.of(named), mode, map, patienceMs, progress)) {
      Evictions evictions = new Evictions(target, into, workDir.resolve("evictions"), progress);
      Preflight preflight = new Preflight(map, into.shards().databases(), rejects, progress);
      if (files != null) {
        preflight.checkFiles(files);
        return onlyChecks
            ? checked(into)
            : new FileImport(files, into, rejects, evictions, progress).run();
      }
      try (SourceNode entry =
          new SourceNode(Objects.requireNonNull(running), patienceMs, progress)) {
        LiveImport liveImport =
            new LiveImport(entry, into, preflight, rejects, evictions, progress);
        if (onlyChecks) {
          var _ = liveImport.check();
          return checked(into);
        }
        return liveImport.run(workDir, live.cutOver(isTerminal), live.scans());
      }
    }
  }

  private String checked(Target into) throws IOException {
    long keys = flushes || merges ? 0 : into.keys();
    return keys == 0
        ? CHECKED
        : "%s The target holds %,d keys, so a new import needs --flush or --merge."
            .formatted(CHECKED, keys);
  }
}
