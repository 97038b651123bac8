package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;

/// Where backups go, and the archive of the log beside them.
public final class BackupOptions {
  private static final long MIB = 1L << 20;

  public static final Option<String> BACKUP_TO =
      text("backup-to")
          .byDefault("")
          .means(
              "Backup repository of this node, group or cluster: a directory, or"
                  + " s3://BUCKET/PREFIX. Use the same one on all its nodes, and do not share it"
                  + " with other deployments. It receives the archived WAL and scheduled backups.");
  public static final Option<String> BACKUP_KEY_FILE =
      text("backup-key-file")
          .byDefault("")
          .means(
              "File with the key that encrypts backup-to: one line of at least 32 random characters,"
                  + " the same on all nodes. Nothing can be restored without it.");
  public static final Option<Integer> BACKUP_EVERY =
      integer("backup-every", 0, Integer.MAX_VALUE)
          .byDefault(0)
          .means(
              "Seconds between automatic backups to backup-to; 0 turns them off. A gap in the archive"
                  + " also starts one. Use the same value on all nodes.");
  public static final Option<Integer> BACKUP_KEEP =
      integer("backup-keep", 0, 1_000_000)
          .byDefault(0)
          .means(
              "Backups to keep when pruning after each automatic backup; 0 keeps all. Those younger"
                  + " than this many times backup-every are kept too, and for 7 days those from before a restore.");
  public static final Option<String> BACKUP_USER =
      text("backup-user")
          .byDefault("")
          .means("User for automatic backups, who needs +backup; empty for the default user.");
  public static final Option<String> BACKUP_PASSWORD_FILE =
      text("backup-password-file")
          .byDefault("")
          .means(
              "File whose first line is the password for automatic backups, instead of requirepass."
                  + " It is read before each backup.");
  public static final Option<Boolean> ARCHIVE_LOG =
      yesNo("archive-log")
          .byDefault(false)
          .means(
              "Whether each primary archives its WAL to backup-to, for point-in-time recovery"
                  + " with kv restore. The archive grows with every write until it is pruned.");
  public static final Option<Integer> ARCHIVE_INTERVAL_MS =
      integer("archive-interval-ms", 10, 3_600_000)
          .atRunTime()
          .byDefault(5_000)
          .means(
              "Milliseconds between archive uploads, and so the writes at risk if all disks of"
                  + " a shard are lost. Each upload costs a WAL sync and two repository requests.");
  public static final Option<Long> ARCHIVE_KEEP_SIZE =
      memory("archive-keep-size", MIB, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(1024 * MIB)
          .means(
              "WAL kept on disk while archiving is behind, free space permitting. Beyond it,"
                  + " writes continue and the archive gets a gap, which requires a new backup.");

  public static final Option<Long> MIRROR_KEEP_SIZE =
      memory("mirror-keep-size", MIB, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(8192L * MIB)
          .means(
              "WAL kept per shard for mirrors and change feeds that are behind, free space permitting."
                  + " Beyond it, writes continue and the link breaks until it is reseeded.");

  private BackupOptions() {}

  /// The backup repository as Unicode text; empty if there is none.
  public static String repository(Config config) {
    return DirectiveText.unicodeOrLatin1(config.get(BACKUP_TO));
  }

  /// Notes the options that lack another one.
  static void check(ConfigValues values, ConfigProblems problems) {
    boolean isScheduled = values.get(BACKUP_EVERY) > 0;
    if (values.get(ARCHIVE_LOG) && values.get(BACKUP_TO).isEmpty()) {
      problems.add("archive-log", "backup-to is missing; it names the repository for the archive");
    }
    if (isScheduled && values.get(BACKUP_TO).isEmpty()) {
      problems.add("backup-every", "backup-to is missing; it names the repository for the backups");
    }

    if (!isScheduled && values.get(BACKUP_KEEP) > 0) {
      problems.add("backup-keep", "backup-every is missing; only automatic backups prune");
    }
  }

  static OptionSection section() {
    return new OptionSection(
        "Backups",
        List.of(
            BACKUP_TO,
            BACKUP_KEY_FILE,
            BACKUP_EVERY,
            BACKUP_KEEP,
            BACKUP_USER,
            BACKUP_PASSWORD_FILE,
            ARCHIVE_LOG,
            ARCHIVE_INTERVAL_MS,
            ARCHIVE_KEEP_SIZE,
            MIRROR_KEEP_SIZE));
  }
}
