package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.server.crossshard.protocol.TransactionMessage.Await;
import io.trivet.server.crossshard.protocol.TransactionMessage.Changed;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys of any shard whose next change this home awaits for its blocked clients (ADR 0095).
///
/// An [Await] names the last token that home has acted on, and the owner answers as soon as its own
/// differs. The question is repeated every second, so a lost message, a failover or a split only
/// delays the answer.
///
/// Threads: the shard's. Bounded by the keys that clients have waited for in the last seconds.
final class KeyWaits {
  static final long RENEWAL_NS = MILLISECONDS.toNanos(1_000);

  /// Both sides keep a token this long after its last use, so that a client that blocks again
  /// causes no needless attempt.
  static final long RETENTION_NS = 5 * RENEWAL_NS;

  private static final long UNREACHABLE_PAUSE_NS = MILLISECONDS.toNanos(100);

  /// A key of a database.
  record Key(int database, Bytes key) {}

  private static final class Wait {
    long token;
    @Nullable Runnable changed;
    int askedShard;
    long dueNs;
  }

  private final ShardContext context;
  private final Map<Key, Wait> waits = new HashMap<>();
  private long scanAtNs;

  KeyWaits(ShardContext context) {
    this.context = context;
    this.scanAtNs = context.nowNs();
  }

  void await(Key key, Runnable changed) {
    Wait wait = waits.computeIfAbsent(key, _ -> new Wait());
    boolean isAsked = wait.changed != null;
    wait.changed = changed;
    if (!isAsked) {
      ask(key, wait);
    }
  }

  private void ask(Key key, Wait wait) {
    wait.askedShard = context.environment.transport().ranges().shardOf(key.key());
    wait.dueNs = context.nowNs() + RENEWAL_NS;
    context.send(
        wait.askedShard, new Await(context.shard(), key.database(), key.key(), wait.token));
  }

  void cancel(Key key) {
    Wait wait = waits.get(key);
    if (wait != null) {
      end(wait);
    }
  }

  /// A change that nobody awaits leaves the old token, so the next question is answered at once.
  void changed(Changed message) {
    Wait wait = waits.get(new Key(message.database(), message.key()));
    if (wait != null && wait.changed != null && wait.token != message.token()) {
      Runnable changed = wait.changed;
      wait.token = message.token();
      end(wait);
      changed.run();
    }
  }

  private void end(Wait wait) {
    wait.changed = null;
    wait.dueNs = context.nowNs() + RETENTION_NS;
  }

  void unreachable(int shard) {
    for (Wait wait : waits.values()) {
      if (wait.changed != null && wait.askedShard == shard) {
        wait.dueNs = context.nowNs(); // the next scan asks again
      }
    }
  }

  boolean needsTick() {
    return !waits.isEmpty();
  }

  void tick() {
    if (!context.isDue(scanAtNs)) {
      return;
    }
    scanAtNs = context.nowNs() + UNREACHABLE_PAUSE_NS;
    waits.values().removeIf(wait -> wait.changed == null && context.isDue(wait.dueNs));
    for (Map.Entry<Key, Wait> entry : List.copyOf(waits.entrySet())) {
      if (entry.getValue().changed != null && context.isDue(entry.getValue().dueNs)) {
        ask(entry.getKey(), entry.getValue());
      }
    }
  }
}
