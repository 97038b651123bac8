package io.trivet.server.failover;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.trivet.raft.AckLevel;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.history.RecordedTransaction;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.member.Storage;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sees everything, and names what is broken by the invariant's number.
final class SimWatch {

  private final SimulatedGroup group;
  private final SimWorld world;
  private final SimHistory history;
  private final Map<Integer, SimCopy> primaries = new HashMap<>();
  private final Map<SimCopy, ConfigVersion> nominations = new HashMap<>();

  private int servingEpoch;
  private long neededSequence;
  private long answers;
  private long trace = 17;

  SimWatch(SimulatedGroup group) {
    this.group = group;
    this.world = group.world;
    this.history = new SimHistory(group, this::lostBehind);
  }

  /// The parent's frames through that sequence are committed in this group too.
  void inherit(SimWatch parent, long endSequence) {
    history.inherit(parent.history, endSequence);
    neededSequence = endSequence;
  }

  long answers() {
    return answers;
  }

  /// Whether a process may have frames that were committed by a primary alone, and are lost.
  boolean mayBeAstray(SimServer server) {
    return history.mayBeAstray(server);
  }

  /// A number that is the same if the same happened.
  long trace() {
    return trace ^ group.network.trace();
  }

  int epoch() {
    return servingEpoch;
  }

  /// Changes whenever committed frames are lost.
  int losses() {
    return history.losses();
  }

  /// Looks at a process.
  void look(SimServer server) {
    history.look(server);
    mix(history.trace());
    if (server.isServing()) {
      serves(server);
      server.transactions.look();
      check(
          !server.isPaused() || server.isHandingOver() || server.isRemovingStandby(),
          "I37: %s holds writes back for nothing",
          server);
    }
  }

  /// A reply leaves a member's own port. The frames that it depends on are found by their content,
  /// so the member's own bookkeeping is not trusted.
  void answered(SimServer server, SimRequest request, boolean isOfReader) {
    look(server);
    int epoch = server.storage().log().lastEpoch();
    if (!isOfReader) {
      check(server.isServing(), "I27: an answer of %s after the end of its tenure", server);
      check(
          epoch == servingEpoch,
          "I22: %s answers in epoch %d, %d serves",
          server,
          epoch,
          servingEpoch);
      answers++;
    }
    if (history.isAstray(server)) {
      request.result = RecordedTransaction.Result.UNKNOWN; // the policy lets it be lost
      return;
    }
    long needed = request.accesses.stream().mapToLong(history::sequenceOf).max().orElseThrow();
    if (needed > history.end() && server.copy().hasFailed()) {
      return; // the observer cannot read its WAL
    }
    check(
        needed <= history.end(), "I21: %s answers %s with what is not committed", server, request);
    if (!isOfReader) {
      isHeld(needed, epoch, server.storage().log().epochs().epochOf(needed));
      neededSequence = Math.max(neededSequence, needed);
    }
  }

  /// All copies have restarted without persistence.
  void loseAll() {
    history.loseAll();
  }

  /// All copies have lost power under a policy that does not wait for fsyncs.
  void mayLoseUnsynced() {
    history.mayLoseAny();
  }

  /// What a primary alone had acknowledged is lost.
  private void lostBehind(long sequence) {
    neededSequence = Math.min(neededSequence, sequence);
  }

  /// A node stands for a new epoch, on top of that configuration.
  void nominated(SimCopy copy, ConfigVersion expected) {
    nominations.put(copy, expected);
  }

  /// I5: a node may acknowledge an epoch, which it must not while an epoch of its own may still
  /// come in its place.
  void acknowledging(SimCopy copy, int epoch) {
    ConfigVersion nomination = nominations.get(copy);
    check(
        nomination == null
            || epoch > nomination.epoch()
            || group.quorum.newest().at().isAfter(nomination),
        "I5: %s acknowledges in epoch %d after it stood on %s",
        copy,
        epoch,
        nomination);
  }

  /// A checkpoint is in the store of that process.
  void checkpointed(SimServer server, CheckpointReport report) {
    look(server);
    mix(report.redoSequence());
    check(
        report.redoSequence() <= history.end() || history.isAstray(server),
        "I9: checkpoint of %s at %d, committed is %d",
        server,
        report.redoSequence(),
        history.end());
  }

  /// At most one node answers at a time.
  void only(int answering) {
    check(answering < 2, "I22: %d nodes may answer", answering);
  }

  /// In the end both copies are equal.
  void finished(SimServer one, SimServer other, List<Bytes> keys, boolean mayBeReserved)
      throws IOException {
    for (Bytes key : keys) {
      check(
          mayBeReserved
              ? Objects.equals(inspect(one, key), inspect(other, key))
              : one.keyspace().look(key).equals(other.keyspace().look(key)),
          "I16: %s and %s differ in %s",
          one,
          other,
          key);
    }
    for (int database = 0; database < SimulatedGroup.DATABASES; database++) {
      check(
          aside(one, database).equals(aside(other, database)),
          "I16: %s and %s differ in db %d",
          one,
          other,
          database);
    }
  }

  /// Reads a client's key, even if it is reserved.
  private static @Nullable Object inspect(SimServer server, Bytes key) throws IOException {
    Storage storage = server.storage();
    try (OwnedTxn txn = OwnedTxn.unlogged(storage.keyspace())) {
      return new KeyspaceCheck(txn, storage.coldReader()::loadNow)
          .read(0, key, server.machine().wallMs());
    }
  }

  /// What a database has that no client asks for, how many keys, and the libraries.
  private static List<Object> aside(SimServer server, int database) throws IOException {
    Storage storage = server.storage();
    List<Object> found = new ArrayList<>();
    found.add(storage.keyspace().size(database));
    try (OwnedTxn txn = OwnedTxn.unlogged(storage.keyspace())) {
      KeyspaceCheck reader = new KeyspaceCheck(txn, storage.coldReader()::loadNow);
      found.add(reader.libraries(server.machine().wallMs()));
      for (int i = 0; i < SimulatedGroup.KEYS; i++) {
        if (server.keyspace().has(SimKeyspace.aside(i))) {
          found.add(reader.read(database, SimKeyspace.aside(i), server.machine().wallMs()));
        }
      }
    }
    return found;
  }

  private void serves(SimServer server) {
    int epoch = server.storage().log().lastEpoch();
    SimCopy before = primaries.putIfAbsent(epoch, server.copy());
    check(before == null || before.equals(server.copy()), "I2: two primaries of epoch %d", epoch);
    if (epoch > servingEpoch) {
      servingEpoch = epoch;
      mix(epoch);
      check(
          server.committed() >= neededSequence,
          "I24: %s serves and knows %d as committed, answered was %d",
          server,
          server.committed(),
          neededSequence);
    }
  }

  /// I7: what is answered is held by every copy that counts, as firmly as is asked for. A machine
  /// that is down shows it when it is back.
  private void isHeld(long needed, int epoch, int neededEpoch) {
    GroupConfig config = group.quorum.newest();
    boolean isOfWrites = needed > KeyspaceTxn.INITIAL_STATE;
    for (int i = 0; i < group.copies().size() && isOfWrites && config.epoch() == epoch; i++) {
      SimCopy copy = group.copy(i);
      SimServer holder = copy.server();
      boolean counts =
          config.isPrimary(copy.id) || config.policy().writePolicy() == WritePolicy.IN_SYNC;
      if (holder != null && counts && config.vouchesFor(Objects.requireNonNull(copy.member()))) {
        GroupLog log = holder.storage().log();
        boolean isSynced = config.ackLevel() == AckLevel.SYNCED;
        long held = isSynced ? log.durableSequence() : log.writtenSequence();
        boolean mayBeLost = !config.isPrimary(copy.id) && wasRolledBack(copy, neededEpoch, needed);
        check(held >= needed || mayBeLost, "I7: answered is %d, %s holds %d", needed, holder, held);
      }
    }
  }

  /// Whether the copy had written this very frame before a rollback that it cannot detect (ADR
  /// 0038). A frame of a later epoch may have the same sequence, and is not exempt.
  private static boolean wasRolledBack(SimCopy copy, int epoch, long sequence) {
    LogPosition end = copy.endBeforeRollback;
    return end != null && epoch <= end.epoch() && sequence <= end.sequence();
  }

  private void mix(long value) {
    trace = (trace ^ value ^ world.nowNs()) * 0x9E3779B97F4A7C15L;
    trace ^= trace >>> 29;
  }

  @FormatMethod
  static void check(boolean holds, @FormatString String broken, Object... values) {
    if (!holds) {
      throw new AssertionError(broken.formatted(values));
    }
  }
}
