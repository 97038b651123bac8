package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.text;

import java.util.List;

/// The object store for cold values.
public final class TieringOptions {
  public static final Option<String> TIER_TO =
      text("tier-to")
          .byDefault("")
          .means(
              "Where cold values go: s3://BUCKET/PREFIX or an existing shared directory, the same on all nodes. It becomes part of the database.");
  public static final Option<MemoryLimit> TIER_LOCAL_SIZE =
      OptionDraft.of("tier-local-size", new MemoryLimitKind("the volume"))
          .atRunTime()
          .byDefault(new MemoryLimit.Share(40))
          .means(
              "Size of this node's checkpoints above which values move to tier-to; 0 brings all back.");
  public static final Option<Integer> TIER_IDLE_MS =
      integer("tier-idle-ms", 0, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(600_000)
          .means("Values that were used this recently move last.");
  public static final Option<Integer> TIER_TIMEOUT_MS =
      integer("tier-timeout-ms", 10, 60_000)
          .atRunTime()
          .byDefault(2_000)
          .means("The longest wait for one read from tier-to.");
  public static final Option<Integer> TIER_DELETE_DELAY_MS =
      integer("tier-delete-delay-ms", 2_000, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(86_400_000)
          .means(
              "How long unused packs remain, and so how long a disk snapshot stays usable. Use the same value on all nodes, and less than an hour only in tests.");

  private TieringOptions() {}

  /// The location as Unicode text; empty if there is none.
  public static String location(Config config) {
    return DirectiveText.unicodeOrLatin1(config.get(TIER_TO));
  }

  /// Refuses a policy that deletes keys, which would have to read them from the store first.
  static void checkPolicy(Option<?> option, ConfigValues values) throws BadValueException {
    if (option.equals(MemoryOptions.MAXMEMORY_POLICY) && deletesKeys(values)) {
      throw new BadValueException("tier-to needs noeviction");
    }
  }

  private static boolean deletesKeys(ConfigValues values) {
    return !values.get(TIER_TO).isEmpty()
        && values.get(MemoryOptions.MAXMEMORY_POLICY) != MaxMemoryPolicy.NOEVICTION;
  }

  /// Notes the options that `tier-to` contradicts.
  static void check(ConfigValues values, ConfigProblems problems) {
    if (values.get(TIER_TO).isEmpty()) {
      return;
    }
    if (deletesKeys(values)) {
      problems.add("tier-to, maxmemory-policy", "tiering needs noeviction");
    }
    if (values.get(TIER_TO).equals(values.get(BackupOptions.BACKUP_TO))) {
      problems.add(
          "tier-to, backup-to", "backups must survive the loss of tier-to; use another location");
    }
  }

  static OptionSection section() {
    return new OptionSection(
        "Tiering",
        List.of(TIER_TO, TIER_LOCAL_SIZE, TIER_IDLE_MS, TIER_TIMEOUT_MS, TIER_DELETE_DELAY_MS));
  }
}
