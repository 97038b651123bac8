package io.trivet.cli.backup;

import io.trivet.cli.node.AtExit;
import io.trivet.cli.node.Printing;
import io.trivet.storage.repository.Pruning;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RepositoryLock;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `kv backup prune`: drops old backups.
@Command(
    name = "prune",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes old backups, and the files and archived WAL that only they need.",
      "A backup is kept if either option keeps it. The newest of each origin is always" + " kept."
    })
final class BackupPrune implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "PLACE", description = Backup.PLACE)
  private String place = "";

  @Mixin private KeyOption key = new KeyOption();

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "Keep the N newest backups of each origin.")
  private int keep;

  @Option(
      names = "--keep-days",
      paramLabel = "N",
      description = "Keep the backups of the last N days.")
  private int keepDays;

  @Option(
      names = "--drop-origin",
      paramLabel = "DIGITS",
      description =
          "Delete all backups of an origin, as kv backup list names it. Careful: after a lost"
              + " disk, the old origin has the data.")
  private Set<String> dropped = new HashSet<>();

  @Override
  public Integer call() throws IOException {
    if (keep < 0 || keepDays < 0 || (keep == 0 && keepDays == 0)) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "give --keep or --keep-days, with a value of at least 1");
    }
    Clock clock = new SystemClock();
    long keepFromMs =
        keepDays == 0 ? Long.MAX_VALUE : clock.wallMs() - TimeUnit.DAYS.toMillis(keepDays);
    Repository repository = new Repository(key.open(place));
    repository.someBackups(); // a wrong folder gets no lock
    Pruning pruned;
    try (RepositoryLock lock =
            RepositoryLock.take(
                repository.store(), RepositoryLock.Purpose.PRUNE, clock, new SecureRandom());
        AtExit _ = AtExit.briefly(lock)) {
      pruned = Pruning.run(repository, lock, keep, keepFromMs, dropped);
    }
    Printing.out(spec)
        .printf(
            "deleted %s, %s and %s of log%n",
            Words.count(pruned.backups().size(), "backup"),
            Words.count(pruned.chunks(), "chunk"),
            Words.size(pruned.logBytes()));
    return ExitCode.OK;
  }
}
