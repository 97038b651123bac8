package io.trivet.server.member;

import io.trivet.server.config.ClusterOptions;
import io.trivet.server.crossshard.host.AutomaticRules;
import io.trivet.server.crossshard.host.LoopScheduler;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.step.RuleOperation;
import io.trivet.server.crossshard.strategy.RuleChange;
import io.trivet.server.reply.Reply;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Coordinates changes of the placement rules on one primary (ADR 0131). It also starts two kinds
/// itself: one that its shard has lost, as after a forced failover, and those of `auto-colocate`.
///
/// Threads: the shard's, except for [#change]. One per epoch.
final class ShardRules implements RunningShard.RuleChanger {
  private static final Logger LOG = LoggerFactory.getLogger(ShardRules.class);
  private static final long CHECK_MS = 1_000;
  private static final long MAX_REPAIR_DELAY_MS = 60_000;

  /// A prefix with more keys is left to the operator, because it may outgrow one shard.
  private static final int MAX_AUTOMATIC_KEYS = 10_000;

  /// Keeps the pause short that no operator has asked for.
  private static final int MAX_AUTOMATIC_MEGABYTES = 4;

  private final RunningShard shard;
  private final ServerAccess server;
  private final ClusterAccess cluster;
  private final RequestMemory memory;
  private final AutomaticRules automatic;
  private long repairDelayMs = CHECK_MS;

  ShardRules(RunningShard shard, ServerAccess server, RequestMemory memory) {
    this.shard = shard;
    this.server = server;
    this.cluster = Objects.requireNonNull(server.cluster());
    this.memory = memory;
    this.automatic = cluster.runningShards().automaticRules();
  }

  @Override
  public void change(PlacementRules basis, PlacementRules target, Consumer<Reply> done) {
    start(
        new RuleChange.Request(basis, target, RuleOperation.MAX_KEYS, RuleOperation.MAX_MEGABYTES),
        done);
  }

  private void start(RuleChange.Request request, Consumer<Reply> done) {
    shard.execute(transactions ->
        new RuleChange(
                request,
                transactions,
                new LoopScheduler(shard.loop(), server.clock()),
                memory,
                done)
            .start());
  }

  /// Looks for a change to start, now and until the epoch ends.
  void check() {
    if (!shard.equals(cluster.runningShards().find(shard.shard()))) {
      return;
    }
    // A running transaction may be the missing change itself.
    if (isBehind() && shard.transactions().isDrained()) {
      repair();
      return;
    }
    ClusterFacts facts = cluster.facts();
    KeyPrefixes prefixes = cluster.runningShards().monitor().prefixes();
    if (automatic.follow(facts.rules())) {
      facts.rules().patterns().forEach(prefixes::forget);
    }
    if (server.config().get(ClusterOptions.AUTO_COLOCATE)
        && facts.allowsPlacementRules()
        && facts.rules().patterns().size() < PlacementRules.MAX_PATTERNS) {
      colocateFrequentPrefix(facts, prefixes);
    }
    checkAfter(CHECK_MS);
  }

  private void checkAfter(long delayMs) {
    var _ = shard.loop().schedule(RootTask.of(this::check), delayMs, TimeUnit.MILLISECONDS);
  }

  private boolean isBehind() {
    return server.storage().placementRules().id() < cluster.facts().rules().id();
  }

  private void repair() {
    PlacementRules newest = cluster.facts().rules();
    LOG.warn(
        "this shard has missed a change of the placement rules; repeating it shard={}",
        shard.shard());
    change(
        newest,
        newest,
        reply -> {
          if (reply instanceof Reply.Failure(String reason) && isBehind()) {
            repairDelayMs = Math.min(2 * repairDelayMs, MAX_REPAIR_DELAY_MS);
            LOG.error(
                "cannot update this shard's placement rules, so node ports cannot reach it;"
                    + " retrying. Start all shards, or undo the change with kv cluster colocate"
                    + " shard={} reason={}",
                shard.shard(),
                reason);
          }
          checkAfter(repairDelayMs);
        });
  }

  private void colocateFrequentPrefix(ClusterFacts facts, KeyPrefixes prefixes) {
    String prefix =
        automatic.choose(prefixes.top(server.clock().wallMs()), server.clock().monotonicNs());
    if (prefix == null) {
      return;
    }
    List<String> patterns = new ArrayList<>(facts.rules().patterns());
    patterns.add(prefix);
    LOG.info("auto-colocate adds a placement rule pattern={}", prefix);
    start(
        new RuleChange.Request(
            facts.rules(),
            facts.newestRules().next(patterns),
            MAX_AUTOMATIC_KEYS,
            MAX_AUTOMATIC_MEGABYTES),
        reply -> ended(prefix, reply));
  }

  /// The primaries of several shards may have started changes that interrupted each other.
  private void ended(String prefix, Reply reply) {
    if (reply instanceof Reply.Failure(String reason) && !reason.startsWith("INDOUBT")) {
      LOG.info("auto-colocate has not added its rule pattern={} reason={}", prefix, reason);
      if (reason.startsWith("ERR")) {
        automatic.exclude(prefix);
      }
    }
  }
}
