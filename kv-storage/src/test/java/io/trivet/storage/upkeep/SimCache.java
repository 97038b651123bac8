package io.trivet.storage.upkeep;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.event.KeyEventClass;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.keyspace.AccessHistory;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// One run of a node with its housekeeping, which gets the checkpoints that it asks for.
final class SimCache implements AutoCloseable {

  final SimCheckpoint node;
  final Keyspace keyspace;

  /// The keys of the `evicted` events of this run.
  final List<String> evicted = Collections.synchronizedList(new ArrayList<>());

  boolean isPrimary = true;
  int checkpoints;

  /// Memory that other members of the node take.
  long otherBytes;

  final Evictor evictor;
  private final UpkeepThreads threads;
  private final VerificationStep verification;
  private final Housekeeping housekeeping;
  private HousekeepingOptions options = HousekeepingOptions.defaults();
  private boolean wantsCheckpoint;

  SimCache(EvictionPolicy policy, long maxBytes) throws IOException {
    this(policy, maxBytes, Partitions.ONE);
  }

  /// @param partitions stay open
  SimCache(EvictionPolicy policy, long maxBytes, Partitions partitions) throws IOException {
    this(new SimCheckpoint(), policy, maxBytes, partitions);
  }

  private SimCache(
      SimCheckpoint node, EvictionPolicy policy, long maxBytes, Partitions partitions) {
    this.node = node;
    keyspace = node.recovery.keyspace();
    evictor =
        new Evictor(
            keyspace,
            this::usedBytes,
            0,
            MemoryBudget.unlimited().share(),
            () -> {},
            () -> wantsCheckpoint = true);
    keyspace.room(evictor::hasRoom);
    keyspace.raiseEvents(Set.of(KeyEventClass.EVICTED), new Events());
    configure(policy, maxBytes);
    threads = UpkeepThreads.of(partitions, () -> new OwnedTxn(keyspace, node.log().appender()));
    evictor.partitions(partitions);
    verification =
        new VerificationStep(keyspace, threads.txn(), node.log(), node.store, node.clock);
    housekeeping =
        new Housekeeping(
            evictor,
            new Deletions(keyspace, threads, node.log(), evictor, node.checkpointer::redoSequence),
            node.store,
            new ExpiryCycle(keyspace, threads, node.log(), node.store, node.coldReader),
            new StagingSweep(threads.txn(), node.log(), node.coldReader, node.clock),
            verification,
            new Defragmenter(keyspace),
            new DiskReserve(new SimDisk(new SplittableRandom(1)), 0, node.clock, (_, _) -> {}),
            _ -> {},
            node.log(),
            node.clock,
            new SplittableRandom(1),
            () -> isPrimary);
  }

  void configure(EvictionPolicy policy, long maxBytes) {
    options = options.withPolicy(policy).withMaxMemoryBytes(maxBytes);
    evictor.options(options);
    keyspace.accessClock().countFrequency(policy.countsFrequency(), 10, 1);
  }

  /// Stops cleanly; in the next run, which has had its first turn, all keys were on disk.
  SimCache restart(EvictionPolicy policy, long maxBytes) throws IOException {
    node.checkpoint();
    return crash(policy, maxBytes);
  }

  /// [#restart] with the access history of so many keys at most, and before the first turn.
  SimCache restartWithHistory(long maxBytes, int maxKeys) throws IOException {
    node.checkpoint();
    long[] words = AccessHistory.collect(keyspace, maxKeys, node.clock.wallMs());
    endRun();
    node.clock.advanceMs(600_000);
    SimCache next = new SimCache(node.restart(0), options.policy(), maxBytes, threads.partitions());
    next.keyspace
        .accessClock()
        .history(new AccessHistory(words, options.policy().countsFrequency(), node.clock.wallMs()));
    return next;
  }

  /// [#restart] without a last checkpoint.
  SimCache crash(EvictionPolicy policy, long maxBytes) throws IOException {
    endRun();
    SimCache next = new SimCache(node.restart(0), policy, maxBytes, threads.partitions());
    next.turn(1);
    return next;
  }

  /// Lets time pass, and does all the work that is due.
  void turn(long elapsedMs) throws IOException {
    node.clock.advanceMs(elapsedMs);
    node.commit();
    boolean hasMore = true;
    while (hasMore) {
      hasMore = housekeeping.turn();
      if (wantsCheckpoint) {
        wantsCheckpoint = false;
        checkpoints++;
        node.checkpoint();
      }
    }
  }

  /// Some seconds without clients.
  void idle() throws IOException {
    for (int i = 0; i < 4; i++) {
      turn(1_100);
    }
  }

  long usedBytes() {
    return keyspace.nativeBytes() + keyspace.heapBytes() + otherBytes;
  }

  long coldKeys() {
    return new EvictionSource(keyspace).coldKeys();
  }

  long size() {
    return keyspace.size(0);
  }

  @Override
  public void close() {
    try {
      endRun();
    } finally {
      node.close();
    }
  }

  private void endRun() {
    verification.close();
    threads.txns().forEach(OwnedTxn::close);
    TableAudit.check(keyspace);
  }

  private final class Events implements KeyEventListener {
    @Override
    public void raised(List<Raised> events, long sequence) {
      events.forEach(event -> evicted.add(event.key().toString()));
    }

    @Override
    public void lost() {
      throw new AssertionError("events were lost");
    }
  }
}
