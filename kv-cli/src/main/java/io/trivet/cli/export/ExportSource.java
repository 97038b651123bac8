package io.trivet.cli.export;

import io.trivet.cli.backup.MomentOptions;
import io.trivet.cli.backup.Origin;
import io.trivet.cli.backup.SnapshotFolder;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.storage.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// Where the data of an export comes from: a running node, stopped folders, or a backup.
final class ExportSource {

  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any running source node (default: 127.0.0.1:6379).")
  private @Nullable String address;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Data directory of a stopped node. For a group or cluster, give that of each data"
              + " node, or the directory of kv cluster start.")
  private List<Path> dirs = new ArrayList<>();

  @Option(
      names = "--accept-stale",
      description =
          "With --dir: export a copy without the other data member's, although it may lack"
              + " acknowledged writes.")
  private boolean acceptsStale;

  @Option(
      names = "--repository",
      paramLabel = "PLACE",
      description = "Backup repository: a directory, or s3://BUCKET/PREFIX.")
  private @Nullable String repository;

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private LoginOptions login = new LoginOptions(timeout);

  /// Refuses a command line that names several sources, or a moment of something that has only one.
  void check(CommandLine line) {
    if ((address == null ? 0 : 1) + (dirs.isEmpty() ? 0 : 1) + (repository == null ? 0 : 1) > 1) {
      throw new ParameterException(line, "give only one of --from, --dir and --repository");
    }
    server.exclude("--dir", !dirs.isEmpty());
    server.exclude("--repository", repository != null);
    if (acceptsStale && dirs.isEmpty()) {
      throw new ParameterException(line, "--accept-stale needs --dir");
    }
    for (String option :
        List.of(
            "--backup",
            "--to-time",
            "--to-sequence",
            "--to-latest",
            "--history",
            "--keep-partial-transactions")) {
      if (repository == null && line.getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(line, option + " needs --repository");
      }
    }
  }

  /// A snapshot of each shard, all of one moment.
  ///
  /// @param lines hears how far it is
  List<Snapshot> snapshots(
      SnapshotFolder scratch, Consumer<String> lines, Consumer<String> warnings)
      throws IOException {
    if (!dirs.isEmpty()) {
      return StoppedFolders.snapshots(dirs, acceptsStale, scratch, lines, warnings);
    }
    if (repository != null) {
      return scratch.unpack(moment.choose(repository, warnings).shards(), lines);
    }
    return Origin.at(server.port(address, login), lines)
        .read(cut -> scratch.unpack(cut.shards(), lines));
  }
}
