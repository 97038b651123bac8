package io.trivet.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapEdit;
import io.trivet.server.config.ClusterWideOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterSettings;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the cluster-wide options in the cluster map, and this node's configuration at their values
/// (ADR 0090).
///
/// An option is the map's setting `config-NAME`, with the value `VERSION:VALUE`. The version is
/// that of the map which set it. So a node applies each CONFIG SET once, also if that repeats a
/// value, and a later map shows whether a proposal was committed. Persistent: never change, never
/// reuse.
///
/// If the node starts with an edit of a directive that the map has, it keeps the edited value and
/// proposes it until it is committed ([ConfigEdits]).
///
/// Threads: any. Bounded: one value per option, and each waiter holds up its client.
public final class MapSettings implements ClusterSettings {
  private static final Logger LOG = LoggerFactory.getLogger(MapSettings.class);

  private static final String PREFIX = ClusterMap.DIRECTIVE_PREFIX;
  private static final int RESEND_MS = 250;
  private static final int POLL_MS = 2;

  /// Longer than the metadata voters take to elect a leader.
  private static final long COMMIT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  /// A value that is already in force is still proposed, for nodes that have a value of their own.
  /// Its client gets OK after this time at the latest, which is below the timeouts of libraries.
  private static final long REPEAT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

  /// For a reachable node to store a committed map.
  private static final long SPREAD_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

  private record Waiter(
      Set<String> names, Consumer<Boolean> done, long deadlineNs, boolean isRepeat) {}

  /// @param deadlineNs null for an edit of the configuration, which is never given up
  private record Wanted(String value, @Nullable Long deadlineNs) {
    boolean isEdit() {
      return deadlineNs == null;
    }

    boolean isOverdue(long nowNs) {
      return deadlineNs != null && nowNs - deadlineNs >= 0;
    }
  }

  private final Config config;
  private final Consumer<ClusterMap> voters;
  private final LongPredicate hasSpread;
  private final ScheduledExecutorService timer;
  private final Clock clock;
  private final ConfigEdits edits;

  /// The values that are not committed yet, by option.
  @GuardedBy("this")
  private final Map<String, Wanted> wanted = new HashMap<>();

  /// The options for which a proposal of this node may still commit a different value.
  @GuardedBy("this")
  private final Set<String> undecided = new HashSet<>();

  @GuardedBy("this")
  private final List<Waiter> waiters = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable ClusterMap followed;

  @GuardedBy("this")
  private @Nullable ClusterMap proposed;

  @GuardedBy("this")
  private boolean isTimerSet;

  /// @param voters sends them a proposal, or fails to; must not block
  /// @param hasSpread whether all reachable nodes have the map of a version
  public MapSettings(
      Config config,
      Consumer<ClusterMap> voters,
      LongPredicate hasSpread,
      ScheduledExecutorService timer,
      Clock clock) {
    this.config = config;
    this.voters = voters;
    this.hasSpread = hasSpread;
    this.timer = timer;
    this.clock = clock;
    this.edits = new ConfigEdits(config);
  }

  /// The settings with which a first map carries a node's cluster-wide options.
  public static Map<String, String> ofNewMap(Config config) {
    Map<String, String> settings = new HashMap<>();
    ClusterWideOptions.changed(config)
        .forEach((name, value) -> settings.put(PREFIX + name, entry(1, value)));
    return settings;
  }

  /// Applies the options that a committed map has changed, unless a later map is known. Call it
  /// before other nodes hear that this one has the map. May wait for the disk.
  public void follow(ClusterMap map) {
    advance(map);
    saveConfiguration();
  }

  private synchronized void advance(ClusterMap map) {
    ClusterMap before = followed;
    if (before != null && before.version() >= map.version()) {
      return;
    }
    followed = map;
    if (before == null && hasOptions(map)) {
      edits.read().forEach((name, value) -> keepEdit(name, value, map));
    }
    map.settings()
        .forEach((key, entry) -> {
          if (key.startsWith(PREFIX)
              && (before == null || !entry.equals(before.settings().get(key)))) {
            apply(key.substring(PREFIX.length()), valueOf(entry));
          }
        });
    ClusterMap sent = proposed;
    if (sent != null) {
      settle(sent, map);
    }
    undecided.retainAll(wanted.keySet());
    proposeNext();
  }

  private static boolean hasOptions(ClusterMap map) {
    return map.settings().keySet().stream().anyMatch(key -> key.startsWith(PREFIX));
  }

  @GuardedBy("this")
  private void keepEdit(String name, String value, ClusterMap map) {
    String entry = map.settings().get(PREFIX + name);
    if (entry != null) {
      wanted.put(name, new Wanted(value, null));
      undecided.add(name);
      LOG.info(
          "a cluster-wide directive was edited in this node's configuration; proposing it for all"
              + " nodes name={} value=\"{}\" previous=\"{}\"",
          name,
          value,
          valueOf(entry));
    }
  }

  @GuardedBy("this")
  private void apply(String name, String value) {
    String previous = config.show(List.of(name), ConfigAccess.LOCAL).get(name);
    Wanted own = wanted.get(name);
    if (value.equals(previous) || (own != null && own.isEdit())) {
      return;
    }
    try {
      config.set(List.of(new Setting(name, value)), ConfigAccess.LOCAL);
      logApplied(name, value);
    } catch (ConfigSetException e) {
      LOG.warn(
          "cannot apply a cluster-wide setting; this node keeps its own value. Upgrade it name={}"
              + " reason={}",
          name,
          e.getMessage());
    }
  }

  private void logApplied(String name, String value) {
    String configured = config.configured().explicit().getOrDefault(name, value);
    if (configured.equals(value)) {
      LOG.info("applied a cluster-wide setting name={} value=\"{}\"", name, value);
    } else {
      LOG.warn(
          "applied a cluster-wide setting that differs from this node's configuration. Keep it with"
              + " CONFIG REWRITE, or undo it with CONFIG SET name={} value=\"{}\" configured=\"{}\"",
          name,
          value,
          configured);
    }
  }

  /// Answers the changes that a map shows as committed. The others are proposed again.
  @GuardedBy("this")
  private void settle(ClusterMap sent, ClusterMap map) {
    wanted
        .entrySet()
        .removeIf(each ->
            entry(sent.version(), each.getValue().value())
                .equals(map.settings().get(PREFIX + each.getKey())));
    for (Waiter waiter : List.copyOf(waiters)) {
      if (Collections.disjoint(waiter.names(), wanted.keySet())) {
        waiters.remove(waiter);
        awaitSpread(sent.version(), clock.monotonicNs() + SPREAD_TIMEOUT_NS, waiter);
      }
    }
  }

  /// A node that stays behind applies the change when it gets the map.
  private void awaitSpread(long version, long untilNs, Waiter waiter) {
    if (hasSpread.test(version) || clock.monotonicNs() - untilNs >= 0) {
      waiter.done().accept(true);
    } else {
      schedule(() -> awaitSpread(version, untilNs, waiter), POLL_MS);
    }
  }

  @Override
  public synchronized void change(Map<String, String> values, @Nullable Consumer<Boolean> done) {
    boolean isRepeat = areInForce(values);
    long deadlineNs = clock.monotonicNs() + (isRepeat ? REPEAT_TIMEOUT_NS : COMMIT_TIMEOUT_NS);
    values.forEach((name, value) -> wanted.put(name, new Wanted(value, deadlineNs)));
    if (!isRepeat) {
      undecided.addAll(values.keySet());
    }
    if (done != null) {
      waiters.add(new Waiter(Set.copyOf(values.keySet()), done, deadlineNs, isRepeat));
    }
    if (proposed == null) {
      proposeNext();
    }
  }

  /// Ignores the running values, which a failed CONFIG SET has changed on this node only.
  @GuardedBy("this")
  private boolean areInForce(Map<String, String> values) {
    Map<String, String> stored = Objects.requireNonNull(followed).settings();
    Map<String, String> inForce = new HashMap<>();
    for (String name : values.keySet()) {
      String entry = stored.get(PREFIX + name);
      inForce.put(name, entry == null ? config.configured().all().get(name) : valueOf(entry));
    }
    return inForce.equals(values) && Collections.disjoint(undecided, values.keySet());
  }

  @Override
  public void configurationRewritten() {
    edits.reload();
    saveConfiguration();
  }

  /// Not before the edits are committed: a restart must find them again.
  private void saveConfiguration() {
    synchronized (this) {
      if (followed == null
          || !hasOptions(followed)
          || wanted.values().stream().anyMatch(Wanted::isEdit)) {
        return;
      }
    }
    edits.save();
  }

  @GuardedBy("this")
  private void proposeNext() {
    proposed = null;
    if (!wanted.isEmpty()) {
      ClusterMap map = Objects.requireNonNull(followed);
      MapEdit edit = map.edit();
      wanted.forEach(
          (name, each) -> edit.setting(PREFIX + name, entry(map.version() + 1, each.value())));
      proposed = edit.build();
      send(proposed);
    }
  }

  private static String entry(long version, String value) {
    return version + ":" + value;
  }

  private static String valueOf(String entry) {
    return entry.substring(entry.indexOf(':') + 1);
  }

  @GuardedBy("this")
  private void send(ClusterMap proposal) {
    if (!isTimerSet) {
      isTimerSet = true;
      schedule(this::resend, RESEND_MS);
    }
    voters.accept(proposal);
  }

  private synchronized void resend() {
    isTimerSet = false;
    long nowNs = clock.monotonicNs();
    for (Waiter waiter : List.copyOf(waiters)) {
      if (nowNs - waiter.deadlineNs() >= 0) {
        waiters.remove(waiter);
        waiter.done().accept(waiter.isRepeat());
      }
    }
    dropOverdue(nowNs);
    if (wanted.isEmpty()) {
      proposed = null;
    } else if (proposed != null) {
      send(proposed);
    }
  }

  @GuardedBy("this")
  private void dropOverdue(long nowNs) {
    Set<String> overdue = new TreeSet<>(wanted.keySet());
    wanted.values().removeIf(each -> each.isOverdue(nowNs));
    overdue.removeAll(wanted.keySet());
    overdue.retainAll(undecided);
    if (!overdue.isEmpty()) {
      LOG.warn(
          "the metadata voters have not confirmed a CONFIG SET, so it may hold only on this node."
              + " Repeat it when they have a majority names={}",
          overdue);
    }
  }

  private void schedule(Runnable task, int delayMs) {
    var _ = timer.schedule(RootTask.of(task), delayMs, TimeUnit.MILLISECONDS);
  }
}
