package io.trivet.cli.backup;

import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// Which moment of a repository is meant; without any of these options that of its newest backup.
public final class MomentOptions {
  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "The backup to use; by default the newest before the recovery point.")
  private @Nullable String backup;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      converter = Time.class,
      description = "Replay the archived WAL up to a time, such as 2026-03-01T14:30:00Z.")
  private @Nullable Instant time;

  @Option(
      names = "--to-sequence",
      paramLabel = "N",
      description = "Replay the archived WAL up to a sequence; for a single shard only.")
  private @Nullable Long sequence;

  @Option(names = "--to-latest", description = "Replay all archived WAL of each shard.")
  private boolean isLatest;

  @Option(
      names = "--history",
      paramLabel = "ID",
      description = "The timeline to follow if several contain the recovery point; one per shard.")
  private Set<String> histories = new HashSet<>();

  @Option(
      names = "--keep-partial-transactions",
      description =
          "Replay each shard to the recovery point, even if a transaction is then applied on only"
              + " some of its shards.")
  private boolean keepsPartial;

  @Mixin private KeyOption key = new KeyOption();

  /// A time with its zone: one without would mean something else on each machine.
  static final class Time implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
      try {
        Instant time = OffsetDateTime.parse(text.strip().replace(' ', 'T')).toInstant();
        return Instant.ofEpochMilli(time.toEpochMilli());
      } catch (DateTimeException | ArithmeticException e) {
        throw new TypeConversionException(
            "'%s' is not a time with a zone, such as 2026-03-01T14:30:00Z or 2026-03-01T15:30:00.250+01:00"
                .formatted(text));
      }
    }
  }

  /// What makes the moment in a folder or at `s3://BUCKET/PREFIX`.
  public RestorePlan choose(String place) throws IOException {
    Moment moment = moment();
    Repository repository = open(place);
    if (!(moment instanceof Moment.Latest)) {
      return plan(repository, moment);
    }
    try {
      return plan(repository, moment);
    } catch (RepositoryException e) {
      throw withAlternatives(e, repository, plan(repository, new Moment.OfBackup()).backup());
    }
  }

  /// The repository, with the key of these options.
  Repository open(String place) throws IOException {
    return new Repository(key.open(place));
  }

  /// The same for a command that does not print the plan.
  ///
  /// @param warnings hears what it omits
  public RestorePlan choose(String place, Consumer<String> warnings) throws IOException {
    RestorePlan plan = choose(place);
    plan.omissions().forEach(each -> warnings.accept(Words.omission(each)));
    return plan;
  }

  /// Like [#choose(String)], but replays all archived WAL, if there is any, unless an option names
  /// a backup or a recovery point. It skips the WAL of a cluster that has replaced the backup's.
  public RestorePlan chooseLatestByDefault(String place) throws IOException {
    boolean isDefault = backup == null && moment() instanceof Moment.OfBackup;
    if (!isDefault && !(moment() instanceof Moment.Latest)) {
      return choose(place);
    }
    Repository repository = open(place);
    RestorePlan newest = plan(repository, new Moment.OfBackup());
    try {
      Set<String> own =
          histories.isEmpty()
              ? OwnTimelines.ifReplaced(repository.archive(), newest.backup())
              : null;
      if (own != null) {
        return own.isEmpty() ? newest : plan(repository, new Moment.Latest(), own);
      }
      return isDefault && repository.archive().histories().isEmpty()
          ? newest
          : plan(repository, new Moment.Latest());
    } catch (IOException e) {
      throw withAlternatives(e, repository, newest.backup());
    }
  }

  private static IOException withAlternatives(
      IOException cause, Repository repository, BackupManifest newest) {
    return new IOException(
        FileFailure.text(cause) + "\n" + new ReachablePoints(repository, newest).describe(), cause);
  }

  private RestorePlan plan(Repository repository, Moment moment) throws IOException {
    return plan(repository, moment, histories);
  }

  private RestorePlan plan(Repository repository, Moment moment, Set<String> timelines)
      throws IOException {
    return RestorePlan.choose(
        repository,
        moment,
        backup,
        timelines,
        keepsPartial ? RestorePlan.Partial.KEEP : RestorePlan.Partial.OMIT);
  }

  /// A text that is equal for equal options.
  public String selection() {
    return "%s %s %s %s".formatted(moment(), backup, new TreeSet<>(histories), keepsPartial);
  }

  /// Describes a plan, with a warning if no recovery point was given and the archive has newer WAL.
  public String describe(RestorePlan plan, String place) {
    return Words.plan(plan)
        + (moment() instanceof Moment.OfBackup && plan.histories().isEmpty()
            ? archiveWarning(plan.backup(), place)
            : "")
        + timelineWarning(plan, place);
  }

  private String timelineWarning(RestorePlan plan, String place) {
    if (histories.isEmpty()) {
      return "";
    }
    if (plan.histories().isEmpty() && moment() instanceof Moment.OfBackup) {
      return "\nwarning: --history has no effect without a recovery point. Add --to-latest";
    }
    if (backup != null || !(plan.moment() instanceof Moment.Latest)) {
      return "";
    }
    try {
      String newest = open(place).someBackups().getLast().id();
      return newest.equals(plan.backup().id())
          ? ""
          : "\nwarning: this restore leaves out the newer backup "
              + newest
              + ", which is not on the named timelines";
    } catch (IOException e) {
      return "\nwarning: cannot tell whether there is a newer backup: " + FileFailure.text(e);
    }
  }

  /// An unreadable archive must not prevent the restore of a backup.
  private String archiveWarning(BackupManifest backup, String place) {
    try {
      return new LogArchive(key.open(place))
          .newerThan(backup).stream()
              .map(each -> Instant.ofEpochMilli(each.last().timeMs()))
              .max(Comparator.naturalOrder())
              .map(end ->
                  "\nwarning: the archive has newer writes, up to "
                      + end
                      + ", which this restore leaves out. To include them, restore with --to-latest")
              .orElse("");
    } catch (IOException e) {
      return "\nwarning: cannot tell whether the archive has newer writes: " + FileFailure.text(e);
    }
  }

  private Moment moment() {
    if ((time == null ? 0 : 1) + (sequence == null ? 0 : 1) + (isLatest ? 1 : 0) > 1) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "give only one of --to-time, --to-sequence and --to-latest");
    }
    if (time != null) {
      return new Moment.AtTime(time.toEpochMilli());
    }
    if (sequence != null) {
      return new Moment.AtSequence(sequence);
    }
    return isLatest ? new Moment.Latest() : new Moment.OfBackup();
  }
}
