package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.TransactionMonitor;
import io.trivet.server.crossshard.protocol.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The shards whose primaries serve on this node.
///
/// Threads: any.
public final class RunningShards {
  private final Map<Integer, RunningShard> running = new ConcurrentHashMap<>();
  private final TransactionMonitor monitor = new TransactionMonitor();
  private final AutomaticRules automaticRules = new AutomaticRules();
  private volatile @Nullable Function<RunningShard, Transport> transports;

  /// Sets how shards reach each other, before any member starts. Without this call, no primary runs
  /// the protocol.
  ///
  /// @param factory called on the shard's thread, once per epoch and just before the start
  public void connect(Function<RunningShard, Transport> factory) {
    transports = factory;
  }

  /// A shard's instance, from just before its primary serves until it steps down; otherwise null.
  public @Nullable RunningShard find(int shard) {
    return running.get(shard);
  }

  /// The links of the shard that [#find] returns, or null.
  public @Nullable LinkService links(int shard) {
    RunningShard found = find(shard);
    return found == null ? null : found.links();
  }

  /// All instances that [#find] returns now.
  public List<RunningShard> all() {
    return List.copyOf(running.values());
  }

  /// The figures of all instances, past and present.
  public TransactionMonitor monitor() {
    return monitor;
  }

  /// What `auto-colocate` remembers across epochs.
  public AutomaticRules automaticRules() {
    return automaticRules;
  }

  @Nullable Function<RunningShard, Transport> transports() {
    return transports;
  }

  void add(RunningShard started) {
    running.put(started.shard(), started);
  }

  void remove(RunningShard ended) {
    running.remove(ended.shard(), ended);
  }
}
