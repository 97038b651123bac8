package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.GroupConfig;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import java.util.Objects;

/// Carries the messages of one primary's epoch, and checks that they report only what is durable.
record SimShardTransport(SimLedgers ledgers, SimServer server, RunningShard shard)
    implements Transport {

  @Override
  public ShardRanges ranges() {
    return SimLedgers.RANGES;
  }

  @Override
  public void send(int target, TransactionMessage message) {
    SimShardHost primary = ledgers.primary(target);
    if (primary == null) {
      shard.execute(transactions -> transactions.unreachable(target));
    } else {
      RunningShard running = Objects.requireNonNull(primary.running());
      new Link(this, new SimShardTransport(ledgers, primary.server, running)).reply(message);
    }
  }

  @Override
  public boolean isTransferring(int target) {
    return false;
  }

  private void check(TransactionMessage message) {
    switch (message) {
      case TransactionMessage.Prepared sent -> checkDurable(sent.position());
      case TransactionMessage.Commit sent -> checkDurable(sent.decision());
      case TransactionMessage.Finished sent -> checkDurable(sent.position());
      default -> {}
    }
  }

  private void checkDurable(LogPosition position) {
    GroupConfig config = server.group().quorum.newest();
    for (SimCopy copy : server.group().copies()) {
      SimServer holder = copy.server();
      if (holder != null
          && config.epoch() == position.epoch()
          && config.vouchesFor(Objects.requireNonNull(copy.member()))
          && holder.storage().log().durableSequence() < position.sequence()) {
        server
            .group()
            .machines
            .broken("T12: %s has not fsynced %s".formatted(copy, position), null);
      }
    }
  }

  private record Link(SimShardTransport from, SimShardTransport to) implements Connection {
    @Override
    public void reply(TransactionMessage message) {
      from.check(message);
      to.server.later(
          to.server.machine().world.delayNs(MS / 2, 5 * MS),
          () -> to.shard.execute(receiver -> receiver.receive(new Link(to, from), message)));
    }

    @Override
    public boolean isTransferring() {
      return false;
    }
  }
}
