package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.config.Config;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.tracking.TrackingTable;
import io.trivet.server.view.ClientCounts;
import io.trivet.server.view.ClientDirectory;
import io.trivet.server.view.ClientFacts;
import io.trivet.server.view.ClientKind;
import io.trivet.server.view.ClientLoad;
import io.trivet.server.view.NodeMembers;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.value.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sessions of one member's clients, by their ids.
///
/// Commands and metrics about clients treat the node port and its home member as one server (ADR
/// 0064), so each of those two registries also shows the other's clients.
///
/// Threads: any.
public final class ClientRegistry implements ClientDirectory {
  private static final ClientTotals NO_CLIENTS = new ClientTotals();

  private final Traffic traffic;
  private final Monitors monitors;
  private final RespEncoder encoder;
  private final ConcurrentSkipListMap<Long, Session> sessions = new ConcurrentSkipListMap<>();
  private final ClientTotals totals = new ClientTotals();
  private final AtomicLong lastId;
  private final ClientMemory memory;
  private final TrackingTable tracking = new TrackingTable(this::recipient);

  /// The map would have to count its entries.
  private final AtomicInteger count = new AtomicInteger();

  private final AtomicInteger nodeCount = new AtomicInteger();

  /// The clients of the node port, if they use this member too.
  private volatile @Nullable ClientRegistry nodePort;

  /// In the node port's registry: those of the running members, by shard.
  private final Map<Integer, ClientRegistry> members = new ConcurrentHashMap<>();

  private final NodeMembers nodeMembers = new NodeMembers();

  private volatile int homeShard;

  /// This member, while the node port's [#members] has it.
  @GuardedBy("this")
  private @Nullable ServerAccess sharedServer;

  @GuardedBy("this")
  private boolean isClosed;

  /// A registry of clients whose buffers count against `memory`, with those of other members.
  ///
  /// @param lastId shared by all members of the node, so that no two clients have the same id
  public ClientRegistry(
      Traffic traffic,
      Monitors monitors,
      RespEncoder encoder,
      ClientMemory memory,
      AtomicLong lastId) {
    this.lastId = lastId;
    this.traffic = traffic;
    this.monitors = monitors;
    this.encoder = encoder;
    this.memory = memory;
  }

  /// The session of a client that has connected.
  public Session open(ServerAccess server, Outbox outbox, ClientLink link) {
    Session session =
        new Session(
            lastId.incrementAndGet(),
            server,
            outbox,
            link,
            encoder,
            monitors,
            traffic,
            memory,
            totals.newPart());
    LocalMember first = link.firstMember();
    if (first != null) {
      session.moveTo(first);
    }
    sessions.put(session.id(), session);
    memory.add(session);
    counter(session).incrementAndGet();
    session.traffic().countAccepted();
    session.whenGone(() -> gone(session));
    return session;
  }

  /// The member that owns the node port, as its clients see it. Call it once.
  public LocalMember member(ServerAccess server) {
    nodeMembers.add(server);
    return new LocalMember(server, traffic);
  }

  /// The same member as the clients of the node port see it: commands about clients mean those of
  /// that port. From now on its monitors see this member's commands, and SCRIPT FLUSH here makes it
  /// forget its scripts.
  public synchronized LocalMember shareWith(
      ClientRegistry port, ServerAccess portServer, ServerAccess server) {
    nodePort = port;
    monitors.showAlsoTo(port.monitors);
    server.scripts().cache().whenFlushed(portServer.scripts().cache()::flush);
    LocalMember shared = new LocalMember(ServerParts.withClients(server, port), traffic);
    if (!isClosed) {
      port.members.put(shared.shard(), this);
      port.nodeMembers.add(server);
      sharedServer = server;
    }
    return shared;
  }

  /// Names the home member to the node port's registry.
  public void prefer(int shard) {
    homeShard = shard;
  }

  /// The member has stopped, so the node port no longer shows its clients.
  public synchronized void close() {
    isClosed = true;
    ClientRegistry port = nodePort;
    if (port != null) {
      port.members.values().remove(this);
      if (sharedServer != null) {
        port.nodeMembers.remove(sharedServer);
      }
    }
  }

  /// Whether this is the node port's registry, and a running home member reports its clients.
  public boolean isShownByHome() {
    return members.containsKey(homeShard);
  }

  /// The registry whose clients this one shows too; null if there is none.
  private @Nullable ClientRegistry partner() {
    ClientRegistry port = nodePort;
    if (port == null) {
      return members.get(homeShard);
    }
    return equals(port.partner()) ? port : null;
  }

  private Stream<Session> shown() {
    ClientRegistry partner = partner();
    Stream<Session> own = sessions.values().stream();
    return partner == null ? own : Stream.concat(own, partner.sessions.values().stream());
  }

  private @Nullable Session shown(long id) {
    Session own = sessions.get(id);
    ClientRegistry partner = partner();
    return own != null || partner == null ? own : partner.sessions.get(id);
  }

  /// Whether a client with this id is connected to this member or to the node port.
  public boolean isConnected(long id) {
    ClientRegistry port = nodePort;
    return sessions.containsKey(id) || (port != null && port.sessions.containsKey(id));
  }

  @Override
  public List<ClientFacts> all() {
    return shown().sorted(Comparator.comparingLong(Session::id)).map(Session::facts).toList();
  }

  /// Whether a client of this member, or of the node port, has given itself this name.
  public boolean hasNamed(Bytes name) {
    ClientRegistry port = nodePort;
    return sessions.values().stream().anyMatch(session -> session.traits().name().equals(name))
        || (port != null && port.hasNamed(name));
  }

  @Override
  public @Nullable ClientFacts find(long id) {
    Session session = shown(id);
    return session == null ? null : session.facts();
  }

  @Override
  public int count() {
    ClientRegistry partner = partner();
    return count.get() + (partner == null ? 0 : partner.count.get());
  }

  @Override
  public int nodeCount() {
    ClientRegistry partner = partner();
    return nodeCount.get() + (partner == null ? 0 : partner.nodeCount.get());
  }

  @Override
  public NodeMembers members() {
    return nodeMembers;
  }

  @Override
  public TrackingTable tracking() {
    return tracking;
  }

  private @Nullable Session recipient(long id) {
    Session session = sessions.get(id);
    return session == null || session.isOtherNode() || session.closesAfterReply() ? null : session;
  }

  private AtomicInteger counter(Session session) {
    return session.kind() == ClientKind.NODE ? nodeCount : count;
  }

  @Override
  public long bufferBytes() {
    return totals.bufferBytes() + partnerTotals().bufferBytes();
  }

  @Override
  public int blockedCount() {
    return totals.waiting() + partnerTotals().waiting();
  }

  @Override
  public ClientLoad load() {
    return ClientTotals.load(List.of(totals, partnerTotals()));
  }

  @Override
  public ClientCounts countsOfNode() {
    List<ClientRegistry> all = Stream.concat(Stream.of(this), members.values().stream()).toList();
    return new ClientCounts(
        all.stream().mapToInt(each -> each.count.get()).sum(),
        all.stream().mapToInt(each -> each.nodeCount.get()).sum(),
        all.stream().mapToInt(each -> each.totals.waitingClients()).sum(),
        all.stream().mapToLong(each -> each.totals.bufferBytes()).sum(),
        ClientTotals.load(all.stream().map(each -> each.totals).toList()));
  }

  private ClientTotals partnerTotals() {
    ClientRegistry partner = partner();
    return partner == null ? NO_CLIENTS : partner.totals;
  }

  @Override
  public void close(long id) {
    Session session = shown(id);
    if (session != null) {
      session.loop().execute(session::abort);
    }
  }

  @Override
  public boolean unblock(long id, boolean isError) {
    Session session = shown(id);
    return session != null && session.endWait(isError);
  }

  /// Users have changed: closes the clients that have lost by it what they are doing.
  public void usersChanged() {
    sessions.values().forEach(session -> session.identity().changed());
  }

  /// What has to be done about once a second: closes clients that are idle for too long or do not
  /// read what they are sent, and measures the traffic.
  public void sweep(ServerAccess server) {
    traffic.sample(server.clock().monotonicNs());
    Config config = server.config();
    long mostNs = TimeUnit.SECONDS.toNanos(config.get(NetworkOptions.TIMEOUT));
    boolean mayStray = StrayClient.mayBeOn(server);
    for (Session session : sessions.values()) {
      totals.notePeaks(session.buffers().memory()); // a silent client has no turn that notes them
      if (mayStray && session.subscriptions().isAny()) {
        session.loop().execute(session.stray()::checkSubscriber);
      }
      if (session.isShutOut()) {
        session.loop().execute(session::abort);
      } else if (mostNs > 0 && session.mayIdle() && session.idleNs() > mostNs) {
        session.loop().execute(() -> session.closeIfIdle(mostNs));
      } else if (session.buffers().hasOutput() || session.transaction().queuedCount() > 0) {
        // A queue weighs more when large collections have grown, also while its client is silent.
        session.loop().execute(session.buffers()::checkMemory);
      }
    }
    totals.samplePeaks();
    evict(config);
  }

  private void gone(Session session) {
    if (sessions.remove(session.id()) != null) {
      memory.remove(session);
      counter(session).decrementAndGet();
    }
  }

  /// Keeps all clients of the node together at maxmemory-clients.
  private void evict(Config config) {
    long limit =
        config.get(NetworkOptions.MAXMEMORY_CLIENTS).bytes(config.get(MemoryOptions.MAXMEMORY));
    if (limit > 0) {
      memory.shrink(
          limit,
          ClientFacts.Memory::totalBytes,
          session -> session.kind() != ClientKind.NODE,
          session -> !session.traits().isKeptFromEviction());
    }
  }
}
