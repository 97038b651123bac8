package io.trivet.server.script;

import io.trivet.server.config.Config;
import io.trivet.server.config.ScriptOptions;
import io.trivet.storage.time.Clock;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// All that a member has for scripts and functions.
///
/// Threads: any.
public final class Scripts implements AutoCloseable {
  private static final long CACHE_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 32);

  /// Requests with scripts across shards that run at once. Most of the time their threads wait.
  private static final int THREADS = 32;

  /// A script across shards counts as running only after this time, so that SCRIPT KILL does not
  /// hit one of the many short ones.
  private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Interpreters interpreters;
  private final ScriptCache cache;
  private final Functions functions = new Functions();
  private final LongRun longRun;
  private final ScriptThreads threads;
  private final ReplyHints hints = new ReplyHints();
  private final SharingHints sharing = new SharingHints();
  private final Set<RunningScript> acrossShards = ConcurrentHashMap.newKeySet();
  private final Clock clock;
  private final long startedNs;
  private volatile boolean allowsDebug;

  /// Nothing of Lua is loaded before the first script.
  public Scripts(Config config, Clock clock, ThreadFactory factory) {
    threads = new ScriptThreads(THREADS, factory);
    this.clock = clock;
    startedNs = clock.monotonicNs();
    interpreters = new Interpreters(() -> interpreterBytes(config));
    cache = new ScriptCache(interpreters, CACHE_BYTES);
    longRun = new LongRun(clock, () -> config.get(ScriptOptions.BUSY_REPLY_THRESHOLD));
  }

  /// The default alone would be half of a machine of 512 MB, on top of its data. A size that
  /// differs from the default is taken as it is.
  private static long interpreterBytes(Config config) {
    long bytes = config.get(ScriptOptions.SCRIPT_MAX_MEMORY);
    return bytes == ScriptOptions.SCRIPT_MAX_MEMORY.defaultValue()
        ? Math.min(bytes, Runtime.getRuntime().maxMemory() / 2)
        : bytes;
  }

  /// What runs them.
  public Interpreters interpreters() {
    return interpreters;
  }

  /// The scripts of EVALSHA.
  public ScriptCache cache() {
    return cache;
  }

  /// The functions of FCALL.
  public Functions functions() {
    return functions;
  }

  /// What `os.clock` returns: the seconds since this member started.
  public double clockSeconds() {
    return (clock.monotonicNs() - startedNs) / 1e9;
  }

  /// What runs for long.
  public LongRun longRun() {
    return longRun;
  }

  /// What runs scripts across shards.
  public ScriptThreads threads() {
    return threads;
  }

  /// What those scripts expect their commands to answer.
  public ReplyHints hints() {
    return hints;
  }

  /// Which of them may share a transaction.
  public SharingHints sharing() {
    return sharing;
  }

  /// The scripts across shards that run now. Each adds and removes itself.
  public Set<RunningScript> acrossShards() {
    return acrossShards;
  }

  /// The script that SCRIPT KILL and FUNCTION STATS refer to: that of the long run, or else the
  /// oldest slow one across shards. Null if there is none.
  public @Nullable RunningScript running() {
    RunningScript onWorker = longRun.script();
    long nowNs = clock.monotonicNs();
    return onWorker != null
        ? onWorker
        : acrossShards.stream()
            .filter(each -> nowNs - each.startedNs() >= SLOW_NS)
            .max(Comparator.comparingLong(each -> nowNs - each.startedNs()))
            .orElse(null);
  }

  /// Whether scripts may call DEBUG where their clients may; for tests.
  public boolean allowsDebug() {
    return allowsDebug;
  }

  /// Sets [#allowsDebug()].
  public void allowsDebug(boolean isTrue) {
    allowsDebug = isTrue;
  }

  @Override
  public void close() {
    threads.close();
    interpreters.close();
  }
}
