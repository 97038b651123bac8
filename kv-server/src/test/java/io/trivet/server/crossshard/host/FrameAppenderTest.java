package io.trivet.server.crossshard.host;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.SlotTakenException;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A frame of the commit protocol waits for whatever is in its way, and is never refused (T10).
final class FrameAppenderTest implements FrameRunner, AgentScheduler {
  private static final TransactionFrame DECISION =
      new TransactionFrame(
          null, new Decision(new AttemptId(1, 2, 3), List.of(2)), List.of(), List.of());

  private final SimWorld world = new SimWorld(0);
  private final ArrayDeque<RuntimeException> obstacles = new ArrayDeque<>();
  private final ArrayDeque<Consumer<@Nullable IOException>> waits = new ArrayDeque<>();
  private final List<Boolean> pinningWaits = new ArrayList<>();
  private final List<Long> appended = new ArrayList<>();
  private final WriteStalls stalls = new WriteStalls(world::nowNs);
  private Storage storage;
  private OwnedTxn txn;
  private FrameAppender appender;
  private boolean isHeld;

  @BeforeEach
  void open() throws IOException {
    storage =
        SimStorage.recover(
            new SimDisk(world.random.split()),
            new SimStore(world.random.split()),
            StorageOptions.defaults(),
            new SettableClock(),
            world.random.split(),
            new StorageListener() {});
    storage.beginEpoch(1);
    storage.keyspace().hasOlderPeers(false);
    txn = storage.transaction();
    appender = new FrameAppender(1, 1, storage, this, this, () -> Long.MAX_VALUE, stalls, () -> {});
    appender.open();
  }

  @AfterEach
  void close() throws IOException {
    appender.stop();
    appender.close();
    txn.close();
    storage.close();
  }

  /// A standby of an earlier release could not apply it (ADR 0028).
  @Test
  void waitsUntilAllMembersHavePeerVersion3() {
    storage.keyspace().hasOlderPeers(true);
    appender.append(DECISION, appended::add);
    assertWaiting();

    storage.keyspace().hasOlderPeers(false);
    assertAppendedOnce();
  }

  @Test
  void waitsForABackupAndForALongScript() {
    isHeld = true;
    appender.append(DECISION, appended::add);
    assertWaiting();

    obstacles.add(new SlotTakenException());
    isHeld = false;
    assertAppendedOnce();
  }

  @Test
  void asksForMemoryAndKeysAgainAfterAFailure() {
    ColdKey cold = new Residence(storage.keyspace()).coldKey(0, 0, Bytes.utf8("key"), true);
    obstacles.add(NoRoomException.ofTransaction(1 << 20));
    obstacles.add(new ColdMissException(cold));
    obstacles.add(new ColdMissException(cold));
    appender.append(DECISION, appended::add);
    for (int i = 0; i < 2; i++) {
      assertWaiting();
      waits.remove().accept(new IOException("planted"));
    }
    assertWaiting();

    waits.remove().accept(null);
    assertAppendedOnce();
  }

  @Test
  void saysWhetherItPinsKeysWhileItWaitsForMemory() {
    ColdKey cold = new Residence(storage.keyspace()).coldKey(0, 0, Bytes.utf8("key"), true);
    obstacles.add(NoRoomException.ofTransaction(1 << 20));
    obstacles.add(new ColdMissException(cold));
    obstacles.add(NoRoomException.ofTransaction(1 << 20));
    appender.append(DECISION, appended::add);
    for (int i = 0; i < 3; i++) {
      assertWaiting();
      waits.remove().accept(null);
    }

    assertAppendedOnce();
    assertThat(pinningWaits).containsExactly(false, true);
  }

  @Test
  void appendsNothingAfterTheEpoch() {
    isHeld = true;
    appender.append(DECISION, appended::add);
    appender.stop();
    isHeld = false;
    assertWaiting();
  }

  @Test
  void reportsALoadThatKeepsFailingUntilItSucceeds() {
    ColdKey cold = new Residence(storage.keyspace()).coldKey(0, 0, Bytes.utf8("key"), true);
    storage.keyspace().allowsFormat4(true);
    obstacles.addAll(Collections.nCopies(100, new ColdMissException(cold)));
    appender.append(DECISION, appended::add);
    for (int i = 0; i < 15; i++) {
      waits.remove().accept(new IOException("planted"));
      assertWaiting();
    }
    assertThat(stalls.reason()).contains("stuck for 30 s", "cannot load its keys");

    obstacles.clear();
    waits.remove().accept(null);
    assertAppendedOnce();
    assertThat(stalls.reason()).isEmpty();
  }

  @Test
  void reportsAHoldOnlyAfterAMinuteAndNotAfterTheEpoch() {
    isHeld = true;
    appender.append(DECISION, appended::add);
    world.runUntil(world.nowNs() + 59_000 * MS, () -> {});
    assertThat(stalls.reason()).isEmpty();
    assertWaiting();
    assertThat(stalls.reason()).contains("backup");

    appender.stop();
    appender.close();
    assertThat(stalls.reason()).isEmpty();
  }

  private void assertWaiting() {
    long end = storage.log().appendedSequence();
    world.runUntil(world.nowNs() + 2_000 * MS, () -> {});
    assertThat(appended).isEmpty();
    assertThat(storage.log().appendedSequence()).isEqualTo(end);
  }

  private void assertAppendedOnce() {
    world.runUntil(world.nowNs() + 100 * MS, () -> {});
    assertThat(appended).containsExactly(storage.log().appendedSequence());
    assertThat(TransactionRecords.count(storage.keyspace())).isOne();
  }

  @Override
  public boolean isHeld() {
    return isHeld;
  }

  @Override
  public long commit(Consumer<OwnedTxn> work) {
    if (!obstacles.isEmpty()) {
      throw obstacles.remove();
    }
    txn.begin(0, 0);
    work.accept(txn);
    long sequence = txn.commit();
    txn.unlock();
    return sequence;
  }

  @Override
  public void awaitRoom(
      NoRoomException need, boolean isPinning, Consumer<@Nullable IOException> done) {
    pinningWaits.add(isPinning);
    waits.add(done);
  }

  @Override
  public void load(List<ColdKey> keys, Consumer<@Nullable IOException> done) {
    waits.add(done);
  }

  @Override
  public long nowNs() {
    return world.nowNs();
  }

  @Override
  public void execute(Runnable task) {
    world.after(0, task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    world.after(delayNs, task);
  }
}
