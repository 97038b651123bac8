package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a node gives the commit protocol, for one run of a [SimServer].
final class SimShardHost implements FrameRunner, ShardBranches {
  final SimServer server;
  private final SimLedgers ledgers;
  private final int shard;
  private final RunningShards registry = new RunningShards();
  private final OwnedTxn txn;
  private int checkedEpoch;

  SimShardHost(SimLedgers ledgers, SimServer server) {
    this.ledgers = ledgers;
    this.server = server;
    this.shard = ledgers.shardOf(server.group());
    this.txn = server.storage().transaction();
    registry.connect(running -> new SimShardTransport(ledgers, server, running));
  }

  TransactionHost host(CommitWatermark watermark, Random random) {
    return new TransactionHost(
        shard,
        () -> SimLedgers.RANGES.slotsOf(shard),
        registry,
        server.loop(),
        server.storage(),
        new ReplyGate(server.loop(), watermark),
        this,
        _ -> this,
        () -> 3_000,
        server.machine(),
        random);
  }

  /// Null unless it serves as primary.
  @Nullable RunningShard running() {
    return registry.find(shard);
  }

  /// Checks T7 at the first event of each epoch in which it serves.
  void look() {
    int epoch = server.storage().log().lastEpoch();
    if (server.isServing() && epoch != checkedEpoch) {
      checkedEpoch = epoch;
      for (Prepare record : prepareRecords()) {
        ledgers.recoveredPrepares++;
        SimWatch.check(
            server
                .storage()
                .keyspace()
                .reservations()
                .excludes(SimLedgerBranch.claims(record.claims()), null),
            "T7: %s serves without the reservation of %s",
            server,
            record.attempt());
      }
    }
  }

  private List<Prepare> prepareRecords() {
    TransactionRecords records = new TransactionRecords(txn);
    txn.begin(0, 0);
    List<Bytes> ids = records.ids();
    List<Prepare> prepares = new ArrayList<>();
    try {
      run(_ -> {
        txn.lock(TransactionRecords.SLOT);
        ids.forEach(id -> addIfPrepare(prepares, records.get(id)));
      });
    } catch (ColdMissException miss) {
      load(miss.keys(), _ -> {});
      return prepareRecords();
    }
    return prepares;
  }

  private static void addIfPrepare(List<Prepare> prepares, @Nullable Bytes stored) {
    try {
      if (stored != null && RecordCodec.decode(stored) instanceof Prepare record) {
        prepares.add(record);
      }
    } catch (MalformedTransactionException e) {
      throw new AssertionError(e);
    }
  }

  /// Runs work in a transaction, and returns the sequence of its frame, or 0.
  long run(Consumer<OwnedTxn> work) {
    txn.begin(0, server.machine().wallMs());
    try {
      work.accept(txn);
    } catch (ColdMissException e) {
      txn.breakOff(e);
      txn.commit();
      txn.unlock();
      throw e;
    }
    long sequence = txn.commit();
    txn.unlock();
    return sequence;
  }

  @Override
  public boolean isHeld() {
    return server.service().isPaused();
  }

  @Override
  public long commit(Consumer<OwnedTxn> work) {
    long sequence = run(work);
    ledgers.frameAppended(server.copy());
    return sequence;
  }

  @Override
  public void awaitRoom(NoRoomException need, Consumer<@Nullable IOException> done) {
    throw need; // memory has no limit here
  }

  @Override
  public void load(List<ColdKey> keys, Consumer<@Nullable IOException> done) {
    try {
      server.storage().coldReader().loadNow(keys);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    done.accept(null);
  }

  @Override
  public LocalBranch open(AttemptId attempt) {
    return new SimLedgerBranch(this, attempt, new Draft(1 << 12));
  }

  @Override
  public LocalBranch restore(Prepare record) {
    SimLedgerBranch branch =
        new SimLedgerBranch(this, record.attempt(), Draft.decode(record.draft()));
    if (server.group().plant == SimPlant.TRANSACTION_IS_RESTORED_LATE) {
      server.laterOnLoop(10 * MS, () -> branch.restore(record.claims()));
    } else {
      branch.restore(record.claims());
    }
    return branch;
  }

  @Override
  public boolean countWaiting(long bytes) {
    return true;
  }

  @Override
  public Runnable listen(int database, Bytes key, Runnable changed) {
    throw new UnsupportedOperationException("no ledger request blocks");
  }

  void end() {
    txn.close();
  }
}
