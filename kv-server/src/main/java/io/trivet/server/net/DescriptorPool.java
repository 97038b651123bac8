package io.trivet.server.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file descriptors for the connections to all client ports of a node, so that one port can use
/// what the others leave free. The pool is unlimited until [#resize] is called.
///
/// Threads: any.
public final class DescriptorPool {
  /// The descriptors of a client. One that blocks, watches or tracks through a node port also has a
  /// forwarding connection to itself.
  public static final int PER_CLIENT = 2;

  /// A port serves this many clients even if the pool is empty, so that an operator can connect.
  public static final int FEWEST_CLIENTS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(DescriptorPool.class);
  private static final AttributeKey<Boolean> REFUSED = AttributeKey.valueOf("trivet.noDescriptor");

  private final AtomicLong used = new AtomicLong();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile long size = Long.MAX_VALUE;

  /// Sets the number of descriptors. Open connections stay, even if they no longer fit.
  public void resize(long descriptors) {
    size = descriptors;
  }

  /// The access of one more listener.
  Port newPort() {
    return new Port();
  }

  /// Whether a client was accepted only to be told that it is refused.
  static boolean isRefused(Channel channel) {
    return channel.hasAttr(REFUSED);
  }

  private boolean take(Channel channel, int descriptors) {
    if (used.addAndGet(descriptors) > size) {
      used.addAndGet(-descriptors);
      warnOnce();
      return false;
    }
    channel.closeFuture().addListener(_ -> release(descriptors));
    return true;
  }

  private void warnOnce() {
    if (hasWarned.compareAndSet(false, true)) {
      LOG.warn(
          "the clients of all ports together use this node's file descriptors, so new ones are"
              + " refused. Raise ulimit -n clients={}",
          size / PER_CLIENT);
    }
  }

  private void release(int descriptors) {
    if (used.addAndGet(-descriptors) < size / 2) {
      hasWarned.set(false);
    }
  }

  /// One listener's access to the pool, with a reserve of [Listener#MOST_REFUSED] connections.
  final class Port {
    private final AtomicInteger inReserve = new AtomicInteger();

    private Port() {}

    /// Counts a client until its channel closes; false if it must be closed without a reply.
    ///
    /// @param clients of this listener, including the new one
    boolean addClient(Channel channel, int clients) {
      if (take(channel, PER_CLIENT)) {
        return true;
      }
      if (clients > FEWEST_CLIENTS) {
        channel.attr(REFUSED).set(true);
      }
      return takeReserve(channel);
    }

    /// Counts another node's forwarding connection until it closes; false if it must be refused.
    boolean addNode(Channel channel) {
      return take(channel, 1) || takeReserve(channel);
    }

    private boolean takeReserve(Channel channel) {
      if (inReserve.incrementAndGet() > Listener.MOST_REFUSED) {
        inReserve.decrementAndGet();
        return false;
      }
      channel.closeFuture().addListener(_ -> inReserve.decrementAndGet());
      return true;
    }
  }
}
