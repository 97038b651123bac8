package io.trivet.server.failover;

import io.netty.channel.ChannelId;
import java.util.concurrent.atomic.AtomicInteger;

/// Numbers the channels of a simulation. Netty's ids are random, and they decide the order in which
/// a server closes its connections.
record SimChannelId(int number) implements ChannelId {
  /// Bootstraps create channels by reflection, so the counter cannot be passed in.
  private static final ThreadLocal<AtomicInteger> LAST =
      ThreadLocal.withInitial(AtomicInteger::new);

  /// A simulation begins on this thread.
  static void reset() {
    LAST.remove();
  }

  static SimChannelId next() {
    return new SimChannelId(LAST.get().incrementAndGet());
  }

  @Override
  public String asShortText() {
    return Integer.toString(number);
  }

  @Override
  public String asLongText() {
    return asShortText();
  }

  @Override
  public int compareTo(ChannelId other) {
    return Integer.compare(number, ((SimChannelId) other).number);
  }
}
