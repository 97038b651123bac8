package io.trivet.cli.backup;

import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv backup list`: what a repository has.
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = "Lists the backups and archived WAL timelines of a repository.")
final class BackupList implements Callable<Integer> {
  @Mixin private JsonOption json = new JsonOption();

  @Parameters(paramLabel = "PLACE", description = Backup.PLACE)
  private String place = "";

  @Mixin private KeyOption key = new KeyOption();

  @Override
  public Integer call() throws IOException {
    Repository repository = new Repository(key.open(place));
    List<BackupManifest> backups = repository.backups();
    List<History> histories = repository.archive().histories();
    if (backups.isEmpty() && histories.isEmpty()) {
      throw new IOException(place + " has no backup");
    }
    json.print(
        (backups.isEmpty()
                ? "no backup: archived WAL cannot be restored without one\n"
                : backups(backups))
            + (histories.isEmpty() ? "" : "\n" + histories(histories)),
        new JsonObject()
            .with("backups", backups.stream().map(BackupList::json).toList())
            .with("timelines", histories.stream().map(BackupList::timelineJson).toList()));
    return ExitCode.OK;
  }

  /// A backup as every subcommand shows it with `--json`.
  static JsonObject json(BackupManifest backup) {
    return new JsonObject()
        .with("id", backup.id())
        .with("time", Instant.ofEpochMilli(backup.timeMs()).toString())
        .withText("origin", backup.origin())
        .with("shards", backup.shards().size())
        .with(
            "sequence",
            backup.shards().size() > 1 ? null : Long.valueOf(backup.shards().getFirst().sequence()))
        .with("bytes", backup.bytes())
        .with("digests", backup.hasDigests());
  }

  private static JsonObject timelineJson(History history) {
    return new JsonObject()
        .with("id", history.id())
        .with("from", Instant.ofEpochMilli(history.begunMs()).toString())
        .with("to", Instant.ofEpochMilli(history.reachMs()).toString())
        .with("sequence", history.last().sequence());
  }

  /// The table of backups. Scripts parse its released headings.
  static String backups(List<BackupManifest> backups) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("backup", "moment", "of", "sequence", "size", "digests"));
    for (BackupManifest backup : backups) {
      lines.add(
          List.of(
              backup.id(),
              Instant.ofEpochMilli(backup.timeMs()).toString(),
              Words.source(backup),
              backup.shards().size() > 1
                  ? "-"
                  : Long.toString(backup.shards().getFirst().sequence()),
              Words.size(backup.bytes()),
              backup.hasDigests() ? "yes" : "no"));
    }
    return Columns.render(lines);
  }

  /// The table of timelines. Scripts find its start by the released heading `history`.
  static String histories(List<History> histories) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("history", "from", "to", "sequence"));
    for (History history : histories) {
      lines.add(
          List.of(
              history.id(),
              Instant.ofEpochMilli(history.begunMs()).toString(),
              Instant.ofEpochMilli(history.reachMs()).toString(),
              Long.toString(history.last().sequence())));
    }
    return Columns.render(lines);
  }
}
