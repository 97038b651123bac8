package io.trivet.server.crossshard.host;

import io.netty.channel.EventLoop;
import io.trivet.raft.SlotRange;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.ShardEnvironment;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.reply.Reply;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.key.PlacementRules;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The commit protocol of a shard whose primary is on this node, for one epoch.
///
/// It may be used after the epoch: a request then ends as `NotPrimary`, and a message is dropped.
///
/// Threads: any, except for [#transactions].
public final class RunningShard {
  private final int shard;
  private final int epoch;
  private final SlotRange slots;
  private final EventLoop loop;
  private final CompletableFuture<Integer> opened = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /// Confined to the loop; null until the start has returned.
  private @Nullable ShardTransactions transactions;

  private volatile @Nullable RuleChanger ruleChanger;
  private volatile @Nullable LinkService links;

  /// Coordinates changes of the placement rules, from any thread.
  @FunctionalInterface
  public interface RuleChanger {
    /// Starts a change.
    ///
    /// @param basis the change fails if a shard has newer rules than these
    /// @param done gets OK once the change is committed, or an error
    void change(PlacementRules basis, PlacementRules target, Consumer<Reply> done);
  }

  /// An instance that has yet to [#start].
  public RunningShard(int shard, int epoch, SlotRange slots, EventLoop loop) {
    this.shard = shard;
    this.epoch = epoch;
    this.slots = slots;
    this.loop = loop;
  }

  public int shard() {
    return shard;
  }

  public int epoch() {
    return epoch;
  }

  /// The slots that the shard owns throughout the epoch (E9).
  public SlotRange slots() {
    return slots;
  }

  /// The shard's thread.
  public EventLoop loop() {
    return loop;
  }

  /// See [ShardTransactions#start]; on the [#loop].
  public void start(ShardEnvironment environment) throws MalformedTransactionException {
    transactions = ShardTransactions.start(environment);
  }

  /// The state machine; only on the [#loop]. The start already sends messages, so a transport uses
  /// [#execute] for what it reports from within `send`.
  public ShardTransactions transactions() {
    return Objects.requireNonNull(transactions, "the protocol has not started");
  }

  /// Runs an action on the [#loop], in the order of the calls and never within this call.
  public void execute(Consumer<ShardTransactions> action) {
    loop.execute(RootTask.of(() -> action.accept(transactions())));
  }

  /// Runs an action on the [#loop] once the shard admits requests. It gets the last epoch that
  /// began with a loss of data, or 0.
  public void whenOpened(IntConsumer action) {
    var _ = opened.thenAccept(forcedEpoch -> execute(_ -> action.accept(forcedEpoch)));
  }

  /// Sets [#ruleChanger()], before the shard is opened.
  public void ruleChanger(RuleChanger changer) {
    ruleChanger = changer;
  }

  /// Only a shard of a cluster has one.
  public RuleChanger ruleChanger() {
    return Objects.requireNonNull(ruleChanger);
  }

  /// Null before the start.
  public @Nullable LinkService links() {
    return links;
  }

  void links(LinkService started) {
    links = started;
  }

  void opened(int forcedEpoch) {
    opened.complete(forcedEpoch);
  }

  /// Runs an action on the [#loop] after the epoch's requests have ended.
  public void whenEnded(Runnable action) {
    var _ = ended.thenRunAsync(RootTask.of(action), loop);
  }

  void ended() {
    ended.complete(true);
  }
}
