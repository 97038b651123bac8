package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.trivet.raft.agent.SimWorld;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connections between machines. Bytes of one direction stay in order; a cut holds them up, as TCP
/// does, until whoever waits gives up.
final class SimNetwork {
  private static final int MACHINES = 100;
  private static final byte[] FORWARDING_MAGIC = {'T', 'R', 'V', 'F'};

  /// After which the probes of a connection with SO_KEEPALIVE have found its peer gone.
  private static final long KEEP_ALIVE_NS = 5_000 * MS;

  /// A bound port.
  record Listener(SimLoop loop, Consumer<Channel> acceptor) {
    void accept(SimChannel channel, SimSocket socket) {
      channel.connected(socket, loop.run());
      loop.execute(() -> acceptor.accept(channel));
    }
  }

  private final SimWorld world;
  private final Map<Integer, SimMachine> ports = new HashMap<>();
  private final Map<Integer, Listener> listeners = new HashMap<>();
  private final long[][] cutUntilNs = new long[MACHINES][MACHINES];

  /// Ends whose bytes a cut holds up.
  private final Set<End> held = new LinkedHashSet<>();

  /// The dialing ends of open forwarding connections.
  private final Set<End> forwarding = new LinkedHashSet<>();

  private long trace;

  SimNetwork(SimWorld world) {
    SimChannelId.reset();
    this.world = world;
  }

  /// That port is one of that machine.
  void assign(int port, SimMachine machine) {
    ports.put(port, machine);
  }

  /// Hands the connections to a port, not yet registered, to an acceptor on that loop.
  void listen(int port, SimLoop loop, Consumer<Channel> acceptor) {
    SimWatch.check(listenerAt(port) == null, "port %d is bound twice", port);
    listeners.put(port, new Listener(loop, acceptor));
  }

  void stopListening(int port) {
    listeners.remove(port);
  }

  /// Null if no running process listens there.
  @Nullable Listener listenerAt(int port) {
    Listener listener = listeners.get(port);
    return listener == null || listener.loop.run().isGone() ? null : listener;
  }

  /// Adds bytes that are sent now to the [#trace].
  void record(byte[] bytes) {
    trace = 31 * (31 * trace + Arrays.hashCode(bytes)) + world.nowNs();
  }

  /// A hash of everything that was sent, and when.
  long trace() {
    return trace;
  }

  /// Nothing that leaves one machine arrives at the other one before so much time has passed.
  void cut(SimMachine from, SimMachine to, long durationNs) {
    long untilNs = world.nowNs() + durationNs;
    cutUntilNs[from.index][to.index] = Math.max(cutUntilNs[from.index][to.index], untilNs);
  }

  /// Whether machines hear each other.
  boolean areJoined(SimMachine one, SimMachine other) {
    return cutUntilNs[one.index][other.index] <= world.nowNs()
        && cutUntilNs[other.index][one.index] <= world.nowNs();
  }

  /// Ends all cuts; what they held up arrives.
  void heal() {
    for (long[] row : cutUntilNs) {
      Arrays.fill(row, 0);
    }
    held.forEach(End::release);
    held.clear();
  }

  /// Resets every forwarding connection, as a firewall does that has lost its state. Half of the
  /// primaries do not notice, and receive late what was in flight.
  void resetForwarding() {
    for (End near : List.copyOf(forwarding)) {
      End far = Objects.requireNonNull(near.peer);
      List<Consumer<End>> inFlight = List.copyOf(near.underWay);
      near.underWay.clear();
      far.underWay.clear();
      near.ended();
      if (world.chance(50)) {
        far.ended();
      } else {
        world.after(world.between(0, 100 * MS), () -> inFlight.forEach(each -> each.accept(far)));
        world.after(KEEP_ALIVE_NS, far::ended);
      }
      far.isClosed = true;
    }
  }

  /// Connects to whoever listens there.
  void connect(SimLoop from, SimChannel channel, InetSocketAddress remote, ChannelPromise promise) {
    SimMachine near = from.run().machine();
    SimMachine target = Objects.requireNonNull(ports.get(remote.getPort()), "port");
    from.run()
        .later(
            channel.config().getConnectTimeoutMillis() * MS,
            () -> from.run(() -> fail(channel, promise, new ConnectTimeoutException())));

    world.after(
        arrivalNs(near, target) - world.nowNs(),
        () -> ring(from, channel, target, remote.getPort(), promise));
  }

  private void ring(
      SimLoop from, SimChannel channel, SimMachine target, int port, ChannelPromise promise) {
    Listener listener = listenerAt(port);
    long backNs = arrivalNs(target, from.run().machine()) - world.nowNs();
    if (listener == null) {
      if (target.isPowered) {
        var refused = new ConnectException("Connection refused: " + target);
        from.later(backNs, () -> fail(channel, promise, refused));
      }
      return;
    }
    SimChannel accepted = new SimChannel();
    End far = new End(listener.loop, accepted);
    End near = new End(from, channel);
    far.peer = near;
    near.peer = far;
    listener.accept(accepted, far);
    from.later(backNs, () -> open(from, channel, near, promise));
  }

  private static void open(SimLoop from, SimChannel channel, End near, ChannelPromise promise) {
    if (promise.isDone() || !channel.isOpen()) {
      near.close();
    } else {
      channel.connected(near, from.run());
      promise.setSuccess();
      channel.pipeline().fireChannelActive();
    }
  }

  private static void fail(SimChannel channel, ChannelPromise promise, Exception cause) {
    if (promise.tryFailure(cause)) {
      channel.unsafe().closeForcibly();
    }
  }

  private long arrivalNs(SimMachine from, SimMachine to) {
    return Math.max(world.nowNs(), cutUntilNs[from.index][to.index])
        + world.delayNs(MS / 2, 10 * MS);
  }

  /// One end of a connection.
  private final class End implements SimSocket {
    private final SimLoop owner;
    private final SimChannel channel;
    private @Nullable End peer;
    private final Queue<Consumer<End>> underWay = new ArrayDeque<>();
    private long lastArrivalNs;
    private boolean isClosed;

    private End(SimLoop owner, SimChannel channel) {
      this.owner = owner;
      this.channel = channel;
    }

    @Override
    public int bytesPerSecond() {
      return machine().sentBytesPerSecond;
    }

    @Override
    public void send(byte[] bytes) {
      if (!owner.run().isGone() && !isClosed) {
        if (Arrays.mismatch(bytes, FORWARDING_MAGIC) == FORWARDING_MAGIC.length) {
          forwarding.add(this);
        }
        record(bytes);
        toPeer(to -> to.arrived(bytes));
      }
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        forwarding.remove(this);
        End other = Objects.requireNonNull(peer);
        if (channel.hasOption(ChannelOption.SO_LINGER, 0)
            && !areJoined(machine(), other.machine())) {
          underWay.clear();
        }
        if (machine().isPowered) {
          toPeer(End::ended);
        } else if (other.channel.hasOption(ChannelOption.SO_KEEPALIVE, true)) {
          world.after(KEEP_ALIVE_NS, other::ended);
        }
      }
    }

    SimMachine machine() {
      return owner.run().machine();
    }

    private void toPeer(Consumer<End> message) {
      End to = peer;
      if (to != null) {
        underWay.add(message);
        arriveLater(to);
        if (!areJoined(machine(), to.machine())) {
          held.add(this);
        }
      }
    }

    private void arriveLater(End to) {
      lastArrivalNs = Math.max(lastArrivalNs, arrivalNs(machine(), to.machine()));
      world.after(lastArrivalNs - world.nowNs(), () -> arriveNext(to));
    }

    /// Nothing is left of what was released before.
    private void arriveNext(End to) {
      Consumer<End> message = underWay.poll();
      if (message != null) {
        message.accept(to);
      }
    }

    private void release() {
      lastArrivalNs = 0;
      End to = Objects.requireNonNull(peer);
      underWay.forEach(_ -> arriveLater(to));
    }

    private void arrived(byte[] bytes) {
      if (!owner.run().isGone()) {
        channel.receive(bytes);
      } else if (machine().isPowered) {
        toPeer(End::ended); // a machine that knows nothing of the connection says so
      }
    }

    private void ended() {
      isClosed = true;
      forwarding.remove(this);
      channel.receiveEnd();
    }
  }
}
