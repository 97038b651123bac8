package io.trivet.server.crossshard.transport;

import io.trivet.server.crossshard.protocol.TransactionMessage;

/// One end of a connection between two primaries on the same node. Messages are immutable, so they
/// change threads without being encoded.
///
/// Threads: the owner's event loop. Bounded by the attempts in progress, like the loop's other
/// tasks.
final class LocalConnection implements ShardConnection {
  private final ShardEndpoint owner;
  private final LocalConnection other;
  private boolean isClosed;

  /// Makes both ends, and returns that of `from`.
  LocalConnection(ShardEndpoint from, ShardEndpoint to) {
    this.owner = from;
    this.other = new LocalConnection(to, this);
    to.execute(() -> to.adopt(other));
  }

  private LocalConnection(ShardEndpoint owner, LocalConnection other) {
    this.owner = owner;
    this.other = other;
  }

  /// Whether the other end is that endpoint's.
  boolean leadsTo(ShardEndpoint endpoint) {
    return other.owner.equals(endpoint);
  }

  @Override
  public void reply(TransactionMessage message) {
    if (!isClosed) {
      owner.queued(message);
      other.owner.execute(() -> {
        owner.dequeued(message);
        other.deliver(message);
      });
    }
  }

  private void deliver(TransactionMessage message) {
    if (!isClosed) {
      owner.received(this, message);
    }
  }

  @Override
  public boolean isTransferring() {
    return false;
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      other.owner.execute(other::close);
      owner.closed(this);
    }
  }
}
