package io.trivet.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapEdit;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
/// Threads: any. Bounded: one value per option, and each waiter holds up its client.
public final class MapSettings implements ClusterSettings {
  private static final Logger LOG = LoggerFactory.getLogger(MapSettings.class);

  private static final String PREFIX = "config-";
  private static final int RESEND_MS = 250;
  private static final int POLL_MS = 2;

  /// Longer than the metadata voters take to elect a leader.
  private static final long COMMIT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  /// For a reachable node to store a committed map.
  private static final long SPREAD_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

  private record Waiter(Set<String> names, Consumer<Boolean> done, long deadlineNs) {}

  private final Config config;
  private final Consumer<ClusterMap> voters;
  private final LongPredicate hasSpread;
  private final ScheduledExecutorService timer;
  private final Clock clock;

  /// The values that are not committed yet, by option.
  @GuardedBy("this")
  private final Map<String, String> wanted = new HashMap<>();

  @GuardedBy("this")
  private final List<Waiter> waiters = new ArrayList<>();

  @GuardedBy("this")
  private long deadlineNs;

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
  }

  /// Applies the options that a committed map has changed, unless a later map is known. Call it
  /// before other nodes hear that this one has the map.
  public synchronized void follow(ClusterMap map) {
    ClusterMap before = followed;
    if (before != null && before.version() >= map.version()) {
      return;
    }
    followed = map;
    map.settings()
        .forEach((key, entry) -> {
          if (key.startsWith(PREFIX)
              && (before == null || !entry.equals(before.settings().get(key)))) {
            apply(key.substring(PREFIX.length()), entry.substring(entry.indexOf(':') + 1));
          }
        });
    ClusterMap sent = proposed;
    if (sent != null) {
      settle(sent, map);
      proposeNext();
    }
  }

  private void apply(String name, String value) {
    String previous = config.show(List.of(name), ConfigAccess.LOCAL).get(name);
    if (value.equals(previous)) {
      return;
    }
    try {
      config.set(List.of(new Setting(name, value)), ConfigAccess.LOCAL);
      LOG.info(
          "applied a cluster-wide setting, which overrides the configuration file name={}"
              + " value=\"{}\" previous=\"{}\"",
          name,
          value,
          previous);
    } catch (ConfigSetException e) {
      LOG.warn(
          "cannot apply a cluster-wide setting; this node keeps its own value. Upgrade it name={}"
              + " reason={}",
          name,
          e.getMessage());
    }
  }

  /// Answers the changes that a map shows as committed. The others are proposed again.
  @GuardedBy("this")
  private void settle(ClusterMap sent, ClusterMap map) {
    wanted
        .entrySet()
        .removeIf(each ->
            entry(sent.version(), each.getValue())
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
    wanted.putAll(values);
    deadlineNs = clock.monotonicNs() + COMMIT_TIMEOUT_NS;
    if (done != null) {
      waiters.add(new Waiter(Set.copyOf(values.keySet()), done, deadlineNs));
    }
    if (proposed == null) {
      proposeNext();
    }
  }

  @GuardedBy("this")
  private void proposeNext() {
    proposed = null;
    if (!wanted.isEmpty()) {
      ClusterMap map = Objects.requireNonNull(followed);
      MapEdit edit = map.edit();
      wanted.forEach((name, value) -> edit.setting(PREFIX + name, entry(map.version() + 1, value)));
      proposed = edit.build();
      send(proposed);
    }
  }

  private static String entry(long version, String value) {
    return version + ":" + value;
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
    while (!waiters.isEmpty() && nowNs - waiters.getFirst().deadlineNs() >= 0) {
      waiters.removeFirst().done().accept(false);
    }
    ClusterMap sent = proposed;
    if (sent != null && nowNs - deadlineNs < 0) {
      send(sent);
    } else if (sent != null) {
      LOG.warn(
          "the metadata voters have not confirmed a CONFIG SET, so it may hold only on this node."
              + " Repeat it when they have a majority names={}",
          wanted.keySet());
      wanted.clear();
      proposed = null;
    }
  }

  private void schedule(Runnable task, int delayMs) {
    var _ = timer.schedule(RootTask.of(task), delayMs, TimeUnit.MILLISECONDS);
  }
}
