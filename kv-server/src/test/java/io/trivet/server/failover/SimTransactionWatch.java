package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.server.crossshard.host.DraftBranch;
import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.txn.TransactionRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Checks a member's part in the transactions across shards (T7, T12).
final class SimTransactionWatch {
  private final SimServer server;
  private int checkedEpoch;

  SimTransactionWatch(SimServer server) {
    this.server = server;
  }

  /// See [Interceptor].
  Object intercept(Object part) {
    return switch (part) {
      case FrameRunner real ->
          Spy.on(
              FrameRunner.class,
              real,
              "commit",
              (commit, _) -> {
                Object sequence = commit.get();
                server.group().onTransactionFrame.accept(server.copy());
                return sequence;
              });
      case ShardBranches real when server.group().plant == SimPlant.TRANSACTION_IS_RESTORED_LATE ->
          Spy.on(ShardBranches.class, real, "restore", (restore, _) -> restoredAtFirstUse(restore));
      default -> part;
    };
  }

  private static DraftBranch restoredAtFirstUse(Supplier<Object> restore) {
    AtomicReference<Object> branch = new AtomicReference<>();
    return Spy.lazy(
        DraftBranch.class,
        () -> branch.updateAndGet(known -> known == null ? restore.get() : known));
  }

  /// The member serves: at the first look in an epoch, it must have all reservations (T7).
  void look() {
    int epoch = server.storage().log().lastEpoch();
    if (epoch == checkedEpoch) {
      return;
    }
    checkedEpoch = epoch;
    try {
      if (TransactionRecords.count(server.storage().keyspace()) > 0) {
        server.keyspace().prepareRecords().forEach(this::checkReserved);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void checkReserved(TransactionRecord.Prepare record) {
    server.group().recoveredPrepares++;
    for (Claim claim : record.claims()) {
      if (claim instanceof Claim.Key key) {
        Claims wanted = Claims.of(new DatabaseKey(0, key.key()), LockMode.EXCLUSIVE);
        SimWatch.check(
            server.storage().keyspace().reservations().excludes(wanted, null),
            "T7: %s serves without the reservation of %s",
            server,
            record.attempt());
      }
    }
  }

  /// A primary sends a message, which may report only what all in-sync copies have fsynced (T12).
  static void sent(SimulatedGroup group, TransactionMessage message) {
    switch (message) {
      case TransactionMessage.Prepared sent -> checkDurable(group, sent.position());
      case TransactionMessage.Commit sent -> checkDurable(group, sent.decision());
      case TransactionMessage.Finished sent -> checkDurable(group, sent.position());
      default -> {}
    }
  }

  private static void checkDurable(SimulatedGroup group, LogPosition position) {
    checkDurable(group, position.epoch(), position.sequence());
  }

  static void checkDurable(SimulatedGroup group, int epoch, long sequence) {
    GroupConfig config = group.quorum.newest();
    for (SimCopy copy : group.copies()) {
      SimServer holder = copy.server();
      if (holder != null
          && config.epoch() == epoch
          && config.vouchesFor(Objects.requireNonNull(copy.member()))
          && holder.storage().log().durableSequence() < sequence) {
        group.machines.broken("T12, M2: %s has not fsynced %s".formatted(copy, sequence), null);
      }
    }
  }
}
