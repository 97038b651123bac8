package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.choice;
import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.path;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import io.trivet.raft.PeerVersions;
import java.nio.file.Path;
import java.util.List;

/// Where the data lives on disk, and when it is there.
public final class DurabilityOptions {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  public static final Option<Path> DIR =
      path("dir")
          .byDefault(Path.of("data"))
          .means("Data directory. It is created if missing; only one server can use it at a time.");
  private static final Option<Persistence> PERSISTENCE =
      choice("persistence", Persistence.class)
          .byDefault(Persistence.DISK)
          .means(
              "disk: writes go to the WAL and to checkpoints. none: keys are only in memory, as in"
                  + " a cache, and a restarted node is empty. Replication and failover still"
                  + " work; backups, exports and splits do not. The server refuses to start with"
                  + " none in a dir that holds data. Use the same value on all nodes.");

  public static final Option<AppendFsync> APPENDFSYNC =
      choice("appendfsync", AppendFsync.class)
          .atRunTime()
          .byDefault(AppendFsync.EVERYSEC)
          .means(
              "When the WAL is synced to disk. always: before the reply, so that even a power"
                  + " loss loses no acknowledged write; concurrent writes share one sync. everysec"
                  + " and no: the reply waits until the operating system has the bytes, so a"
                  + " killed server loses nothing, and a power loss loses about the last second,"
                  + " or what the system had not flushed. In a group, CONFIG SET on the primary"
                  + " turns always on or off for all members.");
  public static final Option<Long> LOG_RING_SIZE =
      memory("log-ring-size", MIB, GIB)
          .adjustedBy(DurabilityOptions::powerOfTwo)
          .byDefault(64 * MIB)
          .means(
              "Size of the command cache: the newest WAL frames in memory, from which the disk"
                  + " and the standbys are fed. Writers wait when the disk falls this far behind."
                  + " Rounded up to a power of two. The default is at most a sixteenth of the"
                  + " machine's memory, and 8 MiB on a single node.");
  public static final Option<Long> WAL_SEGMENT_SIZE =
      memory("wal-segment-size", MIB, GIB)
          .byDefault(64 * MIB)
          .means(
              "Size of one WAL segment file. Disk space is allocated and freed in whole"
                  + " segments. At most a sixteenth of the volume.");
  public static final Option<Long> WAL_KEEP_SIZE =
      memory("wal-keep-size", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(256 * MIB)
          .means(
              "WAL retained after a checkpoint covers it, so that a returning standby can catch"
                  + " up without a full resync. At most a quarter of the volume.");
  public static final Option<Boolean> FORCE_TRUNCATE_LOG =
      yesNo("force-truncate-log")
          .byDefault(false)
          .means(
              "Starts even if synced WAL is corrupt, by truncating it at the corruption and"
                  + " saving the rest in lost-*.wal. This loses acknowledged writes. Use it once,"
                  + " on the command line, and only if the file cannot be restored from a copy.");
  public static final Option<Boolean> IGNORE_REDIS_FILES =
      yesNo("ignore-redis-files")
          .byDefault(false)
          .means(
              "Starts with no keys in a directory that holds Redis data (dbfilename,"
                  + " appenddirname, appendfilename). Otherwise the server refuses to start,"
                  + " because it does not load that data. The files are left untouched. Use it"
                  + " once, on the command line.");
  public static final Option<Integer> CHECKPOINT_INTERVAL_MS =
      integer("checkpoint-interval-ms", 100, 3_600_000)
          .atRunTime()
          .byDefault(10_000)
          .means(
              "Milliseconds from the start of a checkpoint to the start of the next. Longer means"
                  + " more log to replay after a crash; shorter writes keys that change often more"
                  + " times.");
  public static final Option<Integer> COLD_READ_THREADS =
      integer("cold-read-threads", 1, 64)
          .byDefault(2)
          .means(
              "Threads of each copy that read keys which are not in memory from the disk. The"
                  + " default adapts: it uses more on a machine with many processors, and up to"
                  + " 256 while reads wait for the disk. Any other value is a fixed limit.");
  public static final Option<Long> ROCKSDB_BLOCK_CACHE_SIZE =
      memory("rocksdb-block-cache-size", MIB, Long.MAX_VALUE)
          .byDefault(64 * MIB)
          .means(
              "Memory for RocksDB's block cache, including indexes and filters. It helps when"
                  + " the data is larger than maxmemory. The default is at most 1/16 and at least"
                  + " 1/64 of the machine's memory.");
  public static final Option<Long> ROCKSDB_WRITE_BUFFER_SIZE =
      memory("rocksdb-write-buffer-size", MIB, Long.MAX_VALUE)
          .byDefault(32 * MIB)
          .means(
              "Memory in which RocksDB buffers checkpoint writes. The default is at most 1/32"
                  + " of the machine's memory.");
  public static final Option<Long> DISK_RESERVE_SIZE =
      memory("disk-reserve-size", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(256 * MIB)
          .means(
              "Free disk space below which new data is refused, leaving room for removals and"
                  + " checkpoints. At most an eighth of the volume.");
  public static final Option<Long> SCRUB_RATE =
      memory("scrub-rate", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(8 * MIB)
          .means(
              "Bytes per second at which each copy reads its checkpoint files and closed WAL"
                  + " segments in the background to find corruption; 0 turns the scrub off. After"
                  + " a pass it rests thirty times as long as the pass took, at least 15 seconds"
                  + " and at most a day.");

  private static final String NO_AOF =
      "The WAL is always on, unless you set persistence none. It has its own format; checkpoints"
          + " prune it, so it is never rewritten. appendfsync controls when it is synced.";
  private static final String APPENDONLY = "appendonly";

  private DurabilityOptions() {}

  /// Whether `persistence` is `none`.
  public static boolean isVolatile(Config config) {
    return config.get(PERSISTENCE) == Persistence.NONE;
  }

  /// Whether the option is `appendonly` and `persistence` is `none`, so that only `no` is true.
  static boolean isAlwaysOff(Option<?> option, ConfigValues values) {
    return option.name().equals(APPENDONLY) && values.get(PERSISTENCE) == Persistence.NONE;
  }

  /// Refuses `appendonly yes` without persistence: in Redis it makes the data durable.
  static void checkAppendonly(Option<?> option, ConfigValues values) throws BadValueException {
    if (isAlwaysOff(option, values) && values.show(option).equals("yes")) {
      throw new BadValueException(
          "persistence is none, so nothing is written to disk. To keep data across restarts, start"
              + " with persistence disk");
    }
  }

  /// Notes the options that `persistence none` contradicts.
  static void check(ConfigValues values, ConfigProblems problems) {
    if (values.get(PERSISTENCE) != Persistence.NONE) {
      return;
    }
    if (values.get(BackupOptions.ARCHIVE_LOG)) {
      problems.add("persistence, archive-log", "with persistence none there is no WAL to archive");
    }
    if (values.get(BackupOptions.BACKUP_EVERY) > 0) {
      problems.add("persistence, backup-every", "backups are not possible with persistence none");
    }
    if (!values.get(TieringOptions.TIER_TO).isEmpty()) {
      problems.add("persistence, tier-to", "tiering is not possible with persistence none");
    }
    int peerVersion = values.get(GroupOptions.MAX_PEER_VERSION);
    if (peerVersion != 0 && peerVersion < PeerVersions.WITH_RECOVERY) {
      problems.add("persistence, max-peer-version", "persistence none needs peer version 3");
    }
  }

  static OptionSection section() {
    return new OptionSection(
        "Disk and durability",
        List.of(
            DIR,
            PERSISTENCE,
            APPENDFSYNC,
            LOG_RING_SIZE,
            WAL_SEGMENT_SIZE,
            WAL_KEEP_SIZE,
            FORCE_TRUNCATE_LOG,
            IGNORE_REDIS_FILES,
            CHECKPOINT_INTERVAL_MS,
            COLD_READ_THREADS,
            ROCKSDB_BLOCK_CACHE_SIZE,
            ROCKSDB_WRITE_BUFFER_SIZE,
            DISK_RESERVE_SIZE,
            SCRUB_RATE));
  }

  /// The next power of two that is not below a positive number.
  private static long powerOfTwo(long bytes) {
    long floor = Long.highestOneBit(bytes);
    return floor == bytes ? bytes : floor << 1;
  }

  static OptionSection rdbSectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "RDB files",
        "There is no RDB file: data is persisted by the WAL and a continuous checkpoint"
            + " in dir. RESTORE always validates the whole payload.",
        List.of(
            OptionDraft.of("save", new SavePointsKind()).atRunTime().byDefault(List.of()),
            text("dbfilename").isProtected().byDefault("dump.rdb"),
            yesNo("rdbcompression").atRunTime().byDefault(true),
            yesNo("rdbchecksum").byDefault(true),
            yesNo("rdb-del-sync-files").atRunTime().byDefault(false),
            yesNo("rdb-save-incremental-fsync").atRunTime().byDefault(true),
            yesNo("stop-writes-on-bgsave-error").atRunTime().byDefault(true),
            OptionDraft.of(
                    "sanitize-dump-payload", new WordKind(List.of("no", "yes", "clients"), false))
                .atRunTime()
                .byDefault("no")));
  }

  static OptionSection aofSectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Append-only file",
        NO_AOF,
        List.of(
            yesNo(APPENDONLY).atRunTime().byDefault(true),
            text("appendfilename").byDefault("appendonly.aof"),
            text("appenddirname").byDefault("appendonlydir"),
            yesNo("no-appendfsync-on-rewrite").atRunTime().byDefault(false),
            integer("auto-aof-rewrite-percentage", 0, Integer.MAX_VALUE).atRunTime().byDefault(100),
            memory("auto-aof-rewrite-min-size", 0, Long.MAX_VALUE).atRunTime().byDefault(64 * MIB),
            yesNo("aof-load-truncated").atRunTime().byDefault(true),
            yesNo("aof-use-rdb-preamble").atRunTime().byDefault(true),
            yesNo("aof-timestamp-enabled").atRunTime().byDefault(false),
            yesNo("aof-rewrite-incremental-fsync").atRunTime().byDefault(true),
            yesNo("aof-disable-auto-gc").atRunTime().byDefault(false)));
  }
}
