package io.trivet.server.crossshard.protocol;

import io.trivet.server.crossshard.protocol.TransactionMessage.Await;
import io.trivet.server.crossshard.protocol.TransactionMessage.Changed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tells homes when keys of this shard change; the other side of [KeyWaits].
///
/// A key's token is random, and is replaced at every change. A new primary therefore answers every
/// question at once, as does one that has stopped listening to the key.
///
/// Threads: the shard's. Bounded by the keys that homes have asked for in the last seconds.
final class KeySignals {

  private static final class Signal {
    /// The connections of the homes that await the next change.
    final Map<Integer, Transport.Connection> homes = new TreeMap<>();

    long token;
    long askedNs;
    Runnable stopListening = () -> {};
  }

  private final ShardContext context;
  private final Map<KeyWaits.Key, Signal> signals = new HashMap<>();
  private long scanAtNs;

  KeySignals(ShardContext context) {
    this.context = context;
    this.scanAtNs = context.nowNs();
  }

  void await(Transport.Connection from, Await message) {
    KeyWaits.Key key = new KeyWaits.Key(message.database(), message.key());
    Signal signal = signals.computeIfAbsent(key, this::listen);
    signal.askedNs = context.nowNs();
    if (signal.token == message.token()) {
      signal.homes.put(message.home(), from);
    } else {
      from.reply(new Changed(key.database(), key.key(), signal.token));
    }
  }

  private Signal listen(KeyWaits.Key key) {
    Signal signal = new Signal();
    signal.token = newToken();
    signal.stopListening =
        context
            .environment
            .branches()
            .listen(key.database(), key.key(), () -> context.run(() -> changed(key, signal)));
    return signal;
  }

  private void changed(KeyWaits.Key key, Signal signal) {
    signal.token = newToken();
    List<Transport.Connection> homes = List.copyOf(signal.homes.values());
    signal.homes.clear();
    homes.forEach(home -> home.reply(new Changed(key.database(), key.key(), signal.token)));
  }

  /// Never 0, with which a home begins.
  private long newToken() {
    return context.environment.random().nextLong(1, Long.MAX_VALUE);
  }

  boolean needsTick() {
    return !signals.isEmpty();
  }

  void tick() {
    if (context.isDue(scanAtNs)) {
      scanAtNs = context.nowNs() + KeyWaits.RENEWAL_NS;
      signals.values().removeIf(this::stopIfUnused);
    }
  }

  private boolean stopIfUnused(Signal signal) {
    boolean isUnused = context.isDue(signal.askedNs + KeyWaits.RETENTION_NS);
    if (isUnused) {
      signal.stopListening.run();
    }
    return isUnused;
  }

  void close() {
    signals.values().forEach(signal -> signal.stopListening.run());
    signals.clear();
  }
}
