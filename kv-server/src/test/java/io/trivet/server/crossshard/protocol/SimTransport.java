package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Inquiry;
import java.util.ArrayList;
import java.util.List;

/// The connections of one primary. Messages pass through [MessageCodec], and are lost, delayed,
/// reordered and sent to deposed primaries.
final class SimTransport implements Transport {

  /// Until then nothing arrives or leaves.
  long isolatedUntilNs;

  /// Until then a large message holds up all others.
  long transferringUntilNs;

  /// Until then all messages are delayed without a sign of progress.
  long busyUntilNs;

  boolean expectsPauses;

  private final SimPrimary owner;
  private final SimCluster cluster;
  private final SimWorld world;
  private final List<End> ends = new ArrayList<>();

  /// How long this node takes to learn of a split.
  private final long lagNs;

  SimTransport(SimPrimary owner) {
    this.owner = owner;
    this.cluster = owner.cluster;
    this.world = cluster.world;
    this.lagNs = world.between(0, 600 * MS);
  }

  @Override
  public ShardRanges ranges() {
    return cluster.rangesAt(world.nowNs() - lagNs);
  }

  @Override
  public void send(int shard, TransactionMessage message) {
    if (!owner.isRunning()) {
      return;
    }
    SimPrimary target = cluster.shard(shard).presumedPrimary();
    if (target != null) {
      connectionTo(target).reply(message);
    } else if (message instanceof Inquiry(AttemptId id)
        && cluster.has(TransactionPlant.PREPARED_WRITER_ABORTS_ALONE)) {
      owner.later(0, () -> owner.transactions.receive(new End(owner, true), new Abort(id, false)));
    } else {
      owner.later(cluster.delayNs(MS), () -> owner.transactions.unreachable(shard));
    }
  }

  @Override
  public boolean isTransferring(int shard) {
    return ends.stream().anyMatch(end -> end.peer.shard.number == shard && end.isTransferring());
  }

  @Override
  public boolean expectsPauses() {
    return expectsPauses;
  }

  private End connectionTo(SimPrimary target) {
    for (End end : ends) {
      if (end.isOutgoing && end.peer == target) {
        return end;
      }
    }
    End near = new End(target, true);
    End far = target.transport.new End(owner, false);
    near.other = far;
    far.other = near;
    ends.add(near);
    target.transport.ends.add(far);
    return near;
  }

  /// Breaks all connections, and loses the messages in them.
  void closeAll(boolean isNoticed) {
    for (End end : List.copyOf(ends)) {
      end.close(isNoticed);
      end.other.close(isNoticed);
    }
  }

  /// This primary's end of a connection.
  private final class End implements Connection {
    private final SimPrimary peer;
    private final boolean isOutgoing;
    private End other;
    private boolean isClosed;

    End(SimPrimary peer, boolean isOutgoing) {
      this.peer = peer;
      this.isOutgoing = isOutgoing;
    }

    @Override
    public void reply(TransactionMessage message) {
      cluster.faults.pass(owner);
      long isolatedNs = Math.max(isolatedUntilNs, peer.transport.isolatedUntilNs) - world.nowNs();
      if (isClosed || !owner.isRunning() || isolatedNs > 0 || cluster.loses(message)) {
        return;
      }
      ByteBuf bytes = Unpooled.buffer(64);
      MessageCodec.encode(message instanceof Execute request ? planted(request) : message, bytes);
      if (message instanceof Execute && cluster.has(TransactionPlant.REQUEST_IS_RESENT)) {
        ByteBuf copy = bytes.copy();
        peer.later(world.between(0, 20 * MS), () -> other.deliver(copy));
      }
      peer.later(Math.max(0, backlogNs()) + cluster.delayNs(MS / 2), () -> other.deliver(bytes));
    }

    private Execute planted(Execute request) {
      boolean confirmsEarly =
          cluster.has(TransactionPlant.READER_CONFIRMS_BEFORE_THE_LAST_GRANT)
              && request.ending() == Ending.PREPARE_OR_HOLD;
      boolean reopens =
          cluster.has(TransactionPlant.LOST_BRANCH_IS_CONFIRMED)
              && peer.reservations.holders.stream()
                  .noneMatch(each -> each.attempt.equals(request.attempt()));
      return new Execute(
          request.attempt(),
          request.isFirst() || reopens,
          request.mayWait() || cluster.has(TransactionPlant.FIRST_ATTEMPT_WAITS),
          cluster.has(TransactionPlant.SLOT_RANGE_IS_NOT_COMPARED) ? peer.slots : request.slots(),
          request.rulesId(),
          request.watches(),
          request.step(),
          confirmsEarly ? Ending.PREPARE_OR_CONFIRM : request.ending());
    }

    private void deliver(ByteBuf bytes) {
      cluster.faults.pass(owner);
      if (isClosed || !owner.isRunning()) {
        return;
      }
      try {
        TransactionMessage message = MessageCodec.decode(bytes);
        owner.omitsEmptyFrames |=
            owner != owner.shard.primary()
                && switch (cluster.plant) {
                  case DEPOSED_HOME_PRESUMES_ABORT -> message instanceof Inquiry;
                  case DEPOSED_WRITER_REPORTS_THE_FINISH -> message instanceof Commit;
                  default -> false;
                };
        owner.transactions.receive(this, message);
        owner.omitsEmptyFrames &= !cluster.has(TransactionPlant.DEPOSED_HOME_PRESUMES_ABORT);
      } catch (MalformedTransactionException e) {
        throw new AssertionError(e);
      }
    }

    private long backlogNs() {
      return Math.max(
          transferNs(), Math.max(busyUntilNs, peer.transport.busyUntilNs) - world.nowNs());
    }

    private long transferNs() {
      return Math.max(transferringUntilNs, peer.transport.transferringUntilNs) - world.nowNs();
    }

    @Override
    public boolean isTransferring() {
      return !isClosed && transferNs() > 0;
    }

    private void close(boolean isNoticed) {
      isClosed = true;
      ends.remove(this);
      if (isNoticed) {
        owner.later(cluster.delayNs(MS / 2), this::report);
      }
    }

    private void report() {
      owner.transactions.disconnected(this);
      if (isOutgoing) {
        owner.transactions.unreachable(peer.shard.number);
      }
    }
  }
}
