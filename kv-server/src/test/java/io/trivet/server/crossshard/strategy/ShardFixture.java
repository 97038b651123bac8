package io.trivet.server.crossshard.strategy;

import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.crossshard.host.DraftBranch;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardEnvironment;
import io.trivet.server.crossshard.protocol.ShardLog;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.server.crossshard.protocol.TransactionLimits;
import io.trivet.server.crossshard.protocol.TransactionMonitor;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// A shard with a real keyspace and the real commit protocol. A frame is durable at once or never.
final class ShardFixture implements ShardLog, AgentScheduler {
  private static final TransactionLimits LIMITS = new TransactionLimits(5_000, 30_000, 256 << 20);

  final int number;
  final NodeFixture node;
  final TransactionMonitor monitor = new TransactionMonitor();

  /// A client of this shard alone.
  final NodeClient client;

  /// Further records that the next epoch finds, as after a restore.
  final List<TransactionRecord> restored = new ArrayList<>();

  /// The attempts whose prepare or decision record a frame has deleted.
  final List<AttemptId> deleted = new ArrayList<>();

  private final SlotRange slots;
  private final Transport transport;
  private final SplittableRandom random;
  private final Map<AttemptId, Bytes> records = new LinkedHashMap<>();
  private long sequence;
  int epoch;
  boolean isDurable = true;
  long nsPerClockRead; // lets the protocol's work take time
  RequestMemory results = new RequestMemory(1 << 30); // the branches get it with the next epoch
  ShardTransactions transactions;
  HomeRequests requests;

  ShardFixture(int number, Transport transport, SettableClock clock, String... directives) {
    this.number = number;
    this.node = new NodeFixture(AllCommands.declared(), null, clock, directives);
    this.client = node.connect();
    this.slots = transport.ranges().slotsOf(number);
    this.transport = transport;
    this.random = new SplittableRandom(number);
    startEpoch();
  }

  private void startEpoch() {
    ShardEnvironment environment =
        new ShardEnvironment(
            number,
            ++epoch,
            0,
            slots,
            node.branches(number, slots, results.budget()),
            this,
            transport,
            this,
            node.clock()::wallMs,
            random.split(),
            () -> LIMITS,
            monitor);
    try {
      transactions = ShardTransactions.start(environment);
    } catch (MalformedTransactionException e) {
      throw new AssertionError(e);
    }
    HomeShard home =
        new HomeShard(
            number,
            16,
            node.clock()::wallMs,
            random.split(),
            () -> node.allowsFormat4() ? ChunkLimits.of(node.access()) : null);
    requests = new HomeRequests(transactions, this, home);
  }

  /// Ends the epoch, and starts the next with the same data. No client runs in between (T7).
  void failOver() {
    node.settle();
    transactions.close();
    requests.close();
    startEpoch();
  }

  @Override
  public List<Bytes> records() {
    return Stream.concat(records.values().stream(), restored.stream().map(RecordCodec::encode))
        .toList();
  }

  @Override
  public void append(TransactionFrame frame, LongConsumer appended) {
    if (frame.applied() instanceof DraftBranch branch) {
      apply(branch);
    }
    if (frame.stored() != null) {
      records.put(frame.stored().attempt(), RecordCodec.encode(frame.stored()));
    }
    deleted.addAll(frame.deleted());
    frame.deleted().forEach(records::remove);
    appended.accept(++sequence);
  }

  /// The fake disk loads within the call.
  private void apply(DraftBranch branch) {
    while (true) {
      try {
        node.frames().commit(txn -> branch.batches().applyNext(txn, DraftBatches.UNLIMITED));
        branch.batches().advance();
        return;
      } catch (ColdMissException miss) {
        node.disk().load(miss.keys(), Long.MAX_VALUE, _ -> {});
      }
    }
  }

  @Override
  public void whenDurable(long sequence, Runnable action) {
    if (isDurable) {
      action.run();
    }
  }

  @Override
  public void whenConfirmed(long sequence, Runnable action) {
    action.run();
  }

  @Override
  public long nowNs() {
    node.clock().advanceNs(nsPerClockRead);
    return node.clock().monotonicNs();
  }

  @Override
  public void execute(Runnable task) {
    node.loop().execute(task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    node.loop()
        .schedule(() -> execute(task), delayNs, TimeUnit.NANOSECONDS); // lets failures through
  }
}
