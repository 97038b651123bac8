package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.MapShard;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.MirrorConnection;
import io.trivet.server.link.runner.LinkSite;
import io.trivet.storage.Interlude;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A simulated cluster as one site of a link. Two sites have separate worlds, which their test
/// advances together.
final class SimSite {
  private static final long TIMEOUT_NS = 3_000 * MS;

  final SimulatedCluster cluster;
  private final SimWorld world;
  private final Runnable tick;
  private final Set<Socket> open = new LinkedHashSet<>();

  /// @param tick advances both sites a little
  SimSite(long seed, Runnable tick) {
    this.cluster = SimulatedCluster.ofOneShard(seed, SimPlant.NONE);
    this.world = cluster.world;
    this.tick = tick;
  }

  /// A connection with pipelining. What was sent still arrives after the client has given up.
  final class Socket implements SimSocket {
    private final SimChannel channel = new SimChannel();
    private final SimReplies parser = new SimReplies();
    private final SimMachine machine;
    final Deque<Object> replies = new ArrayDeque<>();
    private long arrivalNs;
    private Consumer<Object> onReply = _ -> {};

    Socket(SimMachine machine, int offset) throws IOException {
      this.machine = machine;
      SimNetwork.Listener listener =
          cluster.machines.network.listenerAt(SimulatedCluster.nodePort(machine) + offset);
      if (listener == null || !machine.isRunning()) {
        throw new IOException("connection refused");
      }
      open.add(this);
      listener.accept(channel, this);
    }

    void write(Stream<?> arguments) {
      StringBuilder out = new StringBuilder();
      SimRequest.encode(out, arguments.map(Object::toString).toArray(String[]::new));
      later(() -> channel.receive(out.toString().getBytes(StandardCharsets.ISO_8859_1)));
    }

    void write(String line) {
      write(Stream.of(line.split(" ", -1)));
    }

    private void later(Runnable action) {
      arrivalNs =
          Math.max(arrivalNs + 1, world.nowNs() + world.between(0, world.chance(5) ? 60 * MS : MS));
      world.after(
          arrivalNs - world.nowNs(),
          () -> {
            if (isOpen()) {
              action.run();
            }
          });
    }

    Object read() throws IOException {
      for (long endNs = world.nowNs() + TIMEOUT_NS; replies.isEmpty(); tick.run()) {
        if (!isOpen() || world.nowNs() > endNs) {
          throw new IOException("no reply");
        }
      }
      if (replies.element() instanceof SimReplies.Failure(String error)) {
        throw MirrorConnection.failure(machine.toString(), error);
      }
      return replies.remove();
    }

    boolean isOpen() {
      return open.contains(this);
    }

    void disconnect() {
      later(channel::receiveEnd);
    }

    @Override
    public void send(byte[] bytes) {
      parser.add(bytes);
      for (Object reply = parser.next(); reply != null; reply = parser.next()) {
        onReply.accept(reply);
        replies.add(reply);
      }
    }

    @Override
    public void close() {
      open.remove(this);
    }

    @Override
    public int bytesPerSecond() {
      return 0;
    }
  }

  /// A connection to any node port.
  Socket connect() throws IOException {
    return new Socket(cluster.machines.any(), 0);
  }

  /// The primaries as they are now.
  ///
  /// @param beforeSend may end the runner
  LinkSite primaries(Interlude<IOException> beforeSend) {
    SortedMap<Integer, MirrorConnection.Factory> primaries = new TreeMap<>();
    for (MapShard shard : cluster.keepers.newest().shards()) {
      SimulatedGroup group = cluster.groups.get(shard.number() - 1);
      primaries.put(
          shard.number(),
          () -> {
            SimCopy primary =
                group.copies().stream()
                    .filter(copy -> group.quorum.newest().isPrimary(copy.id))
                    .findFirst()
                    .orElseThrow(() -> new IOException("no primary"));
            return new Primary(
                new Socket(primary.machine, shard.portOffset(primary.id)), group, beforeSend);
          });
    }
    return new LinkSite("a site", primaries, world.random);
  }

  private static final class Primary implements MirrorConnection {
    private final Socket socket;
    private final SimulatedGroup group;
    private final Interlude<IOException> beforeSend;
    private final int epoch;
    private final Deque<LinkRequest> unanswered = new ArrayDeque<>();
    private long readSequence;

    Primary(Socket socket, SimulatedGroup group, Interlude<IOException> beforeSend) {
      this.socket = socket;
      this.group = group;
      this.beforeSend = beforeSend;
      this.epoch = group.quorum.newest().epoch();
      socket.onReply = this::checkDurable;
    }

    /// Simulated fsyncs are too frequent for a power loss to reveal a read that does not wait (M2).
    private void checkDurable(Object reply) {
      if (unanswered.poll() instanceof LinkRequest.Read read && reply instanceof List<?> fields) {
        readSequence =
            (read.sequence() == LinkRequest.Read.CONTINUE ? readSequence : read.sequence())
                + fields.getFirst().toString().length();
        SimTransactionWatch.checkDurable(group, epoch, readSequence);
      }
    }

    @Override
    public void send(LinkRequest request) throws IOException {
      beforeSend.run();
      unanswered.add(request);
      socket.write(request.command().stream());
    }

    @Override
    public List<Bytes> receive() throws IOException {
      return ((List<?>) socket.read())
          .stream()
              .map(each -> Bytes.of(each.toString().getBytes(StandardCharsets.ISO_8859_1)))
              .toList();
    }

    @Override
    public void close() {
      socket.disconnect();
    }
  }

  /// Kills a node soon, unless one is down.
  void killSoon() {
    world.after(
        world.between(0, 300 * MS),
        () -> {
          if (cluster.machines.all().stream().allMatch(SimMachine::isRunning)) {
            SimMachine victim = cluster.machines.any();
            cluster.machines.stopFor(victim, world.between(MS, 700 * MS), victim::killed);
            open.removeIf(socket -> socket.machine.equals(victim));
          }
        });
  }

  /// Cuts the power of all nodes.
  void blackOut() {
    cluster
        .machines
        .all()
        .forEach(machine -> cluster.machines.stopFor(machine, 50 * MS, machine::powerCut));
    open.clear();
  }
}
