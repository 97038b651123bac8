package io.trivet.server.replication;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.PeerTls;
import io.trivet.server.replication.LinkMessage.Hello;
import io.trivet.storage.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The primary's end of the link: takes connections of the peer port, and keeps one session for
/// each standby while this node is primary.
///
/// Connections come at any time; a node that is not primary says so. Nothing of one tenure is seen
/// in the next (I5).
///
/// Threads: any; each session lives on its event loop.
public final class StandbySessions {

  /// Why the session of a node without a copy ends.
  static final String RETIRED = "the node no longer has a copy in this group";

  private static final Logger LOG = LoggerFactory.getLogger(StandbySessions.class);

  private final LinkSettings settings;
  private final Transfers transfers;
  private final Clock clock;
  private final Executor catchUp;
  private final @Nullable EventLoop home;
  private final @Nullable PeerTls tls;
  private final AtomicLong lastSession = new AtomicLong();
  private final Map<NodeId, StandbySession> sessions = new ConcurrentHashMap<>();
  private final JoinCounts joins = new JoinCounts();
  private volatile Set<NodeId> standbys;
  private volatile StandbySession[] fed = {};
  private volatile @Nullable Tenure tenure;
  private volatile CompletableFuture<Void> promotion = CompletableFuture.completedFuture(null);
  private volatile KnownPrimary known = new KnownPrimary(0, null);
  private volatile int agreedVersion = PeerVersions.FIRST;
  private volatile BooleanSupplier isWithoutData = () -> false;

  /// This node's reign, and who hears of its standbys.
  record Tenure(PrimaryNode node, SessionListener listener) {}

  private record KnownPrimary(int epoch, @Nullable NodeId node) {}

  /// @param standbys who gets a session, until [#feedOnly]
  /// @param transfers of this node
  /// @param catchUp where disks are read, by up to two tasks of each session at a time. With one
  ///   thread, making an image delays the WAL of the other standbys
  /// @param home the event loop to which the connections move, of the same kind as that which
  ///   accepts them; null: they stay. The loop that writes the log, if latency counts
  /// @param tls that is spoken on the connections already; null for plain text
  public StandbySessions(
      LinkSettings settings,
      Set<NodeId> standbys,
      Transfers transfers,
      Clock clock,
      Executor catchUp,
      @Nullable EventLoop home,
      @Nullable PeerTls tls) {
    this.settings = settings;
    this.standbys = Set.copyOf(standbys);
    this.transfers = transfers;
    this.clock = clock;
    this.catchUp = catchUp;
    this.home = home;
    this.tls = tls;
  }

  /// The session of a standby whose greeting comes next on its channel.
  StandbySession session(Channel channel, LinkCodec codec, FrameDecoder decoder) {
    return new StandbySession(this, new LinkChannel(channel, settings, clock, codec), decoder);
  }

  /// Has those who ask before the group begins, or resumes empty, told whether this node has data.
  public void withoutData(BooleanSupplier isSo) {
    isWithoutData = isSo;
  }

  /// This node is primary from now on, until [#end].
  public void begin(PrimaryNode node, SessionListener listener) {
    tenure = new Tenure(node, listener);
    promotion.complete(null);
    LOG.info("replication link open epoch={}", node.epoch());
  }

  /// A planned failover is in progress. The old primary may learn of this node's promotion before
  /// [#begin], so its handshake is held for a moment: if it were refused, writes would stay paused
  /// during its reconnect delay. Called on the same thread as [#begin].
  public void expectPromotion() {
    if (tenure == null && promotion.isDone()) {
      promotion = new CompletableFuture<>();
    }
  }

  /// This node is primary no more: its sessions are closed, soon.
  public void end() {
    tenure = null;
    for (StandbySession session : sessions.values()) {
      session.end("this node is no longer the primary", () -> {});
    }
  }

  /// Only these nodes have a session from now on; those of all others are closed, soon.
  public void feedOnly(Set<NodeId> copies) {
    standbys = Set.copyOf(copies);
    for (StandbySession session : sessions.values()) {
      if (!isFed(session.node())) {
        session.end(RETIRED, () -> {});
      }
    }
  }

  /// Has every standby that follows now fsync its WAL once it has written up to `sequence`, if it
  /// speaks peer version 3. The acknowledgements tell when that is done.
  public void requestSync(long sequence) {
    for (StandbySession session : fed) {
      session.requestSync(sequence);
    }
  }

  /// Passes a request on to the clone of a standby. It is lost if that has no session.
  public void request(NodeId node, CloneRequest request) {
    StandbySession session = sessions.get(node);
    if (session != null) {
      session.request(request);
    }
  }

  /// Who is primary, for those that ask here in vain.
  public void primaryIs(int epoch, @Nullable NodeId node) {
    known = new KnownPrimary(epoch, node);
  }

  /// The group has agreed on this peer version: its log may hold what no older standby reads.
  public void agreedOn(int peerVersion) {
    agreedVersion = peerVersion;
  }

  /// The log has reached the operating system up to `sequence`. On the event loop of a session its
  /// standby is fed before the call returns.
  public void written(long sequence) {
    for (StandbySession session : fed) {
      session.wake(sequence);
    }
  }

  /// More is committed.
  public void committed() {
    for (StandbySession session : fed) {
      session.committed();
    }
  }

  /// How the sessions stand.
  public List<SessionProgress> progress() {
    return sessions.values().stream().map(StandbySession::progress).toList();
  }

  /// How the session of a node stands; null if it has none.
  public @Nullable SessionProgress progress(NodeId node) {
    StandbySession session = sessions.get(node);
    return session == null ? null : session.progress();
  }

  /// How standbys have joined.
  public JoinCounts joins() {
    return joins;
  }

  LinkSettings settings() {
    return settings;
  }

  Transfers transfers() {
    return transfers;
  }

  boolean isFed(NodeId node) {
    return standbys.contains(node);
  }

  Executor catchUp() {
    return catchUp;
  }

  @Nullable EventLoop home() {
    return home;
  }

  @Nullable Tenure tenure() {
    return tenure;
  }

  /// Done unless a promotion is expected; a session that has waited too long completes it.
  CompletableFuture<Void> promotion() {
    return promotion;
  }

  long nextSession() {
    return lastSession.incrementAndGet();
  }

  /// Whether a session may be opened; null if so.
  ///
  /// @param channel on which the greeting came
  LinkMessage.@Nullable Refused judge(Channel channel, Hello hello, @Nullable Tenure present) {
    if (!settings.versions().has(hello.version()) || hello.version() < agreedVersion) {
      return refused(LinkRefusal.OTHER_VERSION);
    }
    NodeId node = hello.member().node();
    if (!isFed(node) || (tls != null && !tls.isOf(channel, node))) {
      return refused(LinkRefusal.UNKNOWN_NODE);
    }
    if (present == null) {
      boolean isProbe = hello.epoch() == 0 && (known.epoch == 0 || hello.isVolatile());
      boolean isEmpty = isProbe && isWithoutData.getAsBoolean();
      return refused(isEmpty ? LinkRefusal.WITHOUT_DATA : LinkRefusal.NOT_PRIMARY);
    }
    int epoch = present.node().epoch();
    boolean isSame = hello.epoch() == epoch && hello.config().epoch() <= epoch;
    if (isSame && hello.isVolatile() != present.node().isVolatile()) {
      return refused(LinkRefusal.OTHER_PERSISTENCE);
    }
    return isSame ? null : refused(LinkRefusal.OTHER_EPOCH);
  }

  /// Makes it the session of its node.
  ///
  /// @return the one that it replaces
  @Nullable StandbySession add(StandbySession session) {
    return sessions.put(session.node(), session);
  }

  /// From now on it is woken when the log grows.
  synchronized void feeds(StandbySession session) {
    StandbySession[] more = Arrays.copyOf(fed, fed.length + 1);
    more[fed.length] = session;
    fed = more;
  }

  @SuppressWarnings("ReferenceEquality") // the very session
  synchronized void remove(StandbySession session) {
    sessions.remove(session.node(), session);
    fed = Arrays.stream(fed).filter(other -> other != session).toArray(StandbySession[]::new);
  }

  private LinkMessage.Refused refused(LinkRefusal refusal) {
    Tenure present = tenure;
    KnownPrimary primary = known;
    return present == null
        ? new LinkMessage.Refused(primary.epoch(), refusal, primary.node())
        : new LinkMessage.Refused(present.node().epoch(), refusal, null);
  }
}
