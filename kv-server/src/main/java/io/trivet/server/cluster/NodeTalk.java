package io.trivet.server.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.trivet.raft.Cadence;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerPulse.Contact;
import io.trivet.raft.peer.PeerTls;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntBinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How the nodes of a cluster tell each other who serves which shard, and pass on the newest map.
///
/// Each node connects to each other one of its map and says over that connection what it serves: at
/// once, when it changes, and each second; and that it is there, eight times a second. Whoever
/// hears of a newer map asks for it. What is said goes into the [ClusterTable]; nothing is decided
/// here. The words are those of [TalkMessage].
///
/// From peer version 3 on the gossip is sparse: a node beats only for those with which it shares a
/// quorum, and reports on third nodes only when asked (ADR 0071).
///
/// Threads: all happens on the one event loop of the peer port; the public methods are for any.
public final class NodeTalk implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTalk.class);
  private static final int TELL_MS = 1_000;
  private static final long ASK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int BEATS_PER_REPORT = TELL_MS / NodeBeats.BEAT_MS;

  /// Outside of the heap, so that a socket takes it as it is.
  private static final ByteBuf BEAT =
      Unpooled.unreleasableBuffer(
          Unpooled.directBuffer().writeBytes(GossipCodec.encode(new TalkMessage.Beat(List.of()))));

  private final PeerTransport transport;
  private final @Nullable PeerTls tls;
  private final ClusterTable table;
  private final Supplier<Served> served;
  private final Consumer<ClusterMap> offered;
  private final Clock clock;
  private final EventLoopGroup loop;

  /// The ways to the other nodes.
  private final Map<NodeId, SpeakingLink> spoken = new ConcurrentHashMap<>();

  /// The connections over which others speak.
  private final Map<NodeId, HearingLink> heard = new ConcurrentHashMap<>();

  private final NodeBeats beats;
  private final PortWatch ports;
  private final AddressWatch addresses;
  private final BooleanSupplier isWell;
  private @Nullable ClusterMap followed;
  private Set<NodeId> partners = Set.of();
  private volatile BiConsumer<NodeId, String> controlPlane = (_, _) -> {};
  private volatile BooleanSupplier mayPause = () -> false;
  private boolean isWarning;

  /// The newest version of the map that was asked for, and when.
  private long askedVersion;

  private long askedNs;
  private volatile boolean isClosed;
  private String lastReason = "";
  private long beatCount;

  /// Begins to talk with the nodes of the table's map, as soon as there is one.
  ///
  /// @param tls of the transport; null for plain text
  /// @param table where all that is heard goes
  /// @param served tells what this node serves; asked each second, and must not block
  /// @param offered given each map that is newer than the table's: to be kept on disk, and then to
  ///   be taken with [ClusterTable#adopt]; must not block
  /// @param pulse is told which nodes beat
  /// @param ports is told whose clients' ports others do not reach
  /// @param addresses is told which nodes' clients' ports are elsewhere
  /// @param isWell whether the others may be told that this node is there: they wait long for one
  ///   that is
  public NodeTalk(
      PeerTransport transport,
      @Nullable PeerTls tls,
      ClusterTable table,
      Supplier<Served> served,
      Consumer<ClusterMap> offered,
      PeerPulse pulse,
      PortWatch ports,
      AddressWatch addresses,
      BooleanSupplier isWell,
      Clock clock) {
    this.transport = transport;
    this.tls = tls;
    this.table = table;
    this.served = served;
    this.offered = offered;
    this.clock = clock;
    this.beats = new NodeBeats(pulse, this::isReachable);
    this.ports = ports;
    this.addresses = addresses;
    this.isWell = isWell;
    this.loop = transport.eventLoop();
    pulse.contacts(this::contact);
    repeat(0, TELL_MS, this::say);

    repeat(0, NodeBeats.BEAT_MS, this::beat);
    repeat(0, PortWatch.EACH_MS, ports::look);
    table.listen(() -> loop.execute(this::follow));
    loop.execute(this::follow);
  }

  private void repeat(long firstNs, int periodMs, Runnable routine) {
    Runnable turn =
        () -> {
          if (!isClosed) {
            long periodNs = periodMs * Clock.NS_PER_MS;
            repeat(Cadence.untilNextNs(clock.monotonicNs(), periodNs), periodMs, routine);
            routine.run();
          }
        };
    var _ = loop.schedule(RootTask.of(turn), firstNs, TimeUnit.NANOSECONDS);
  }

  /// What this node serves has changed: says so at once.
  public void tell() {
    loop.execute(this::say);
  }

  /// Brings the keepers a proposal for the next map. What becomes of it, the next map tells.
  public void propose(ClusterMap next) {
    loop.execute(() -> {
      if (!isClosed && !proposeHere(next)) {
        TalkMessage proposal = new TalkMessage.Proposal(MapText.encode(next));
        next.keepers().stream()
            .map(spoken::get)
            .filter(Objects::nonNull)
            .forEach(link -> link.say(GossipCodec.encode(proposal)));
      }
    });
  }

  /// False if this node is no keeper.
  boolean proposeHere(ClusterMap next) {
    MapQuorum quorum = addresses.keeper();
    ClusterMap known = table.facts().map();
    if (quorum != null && known != null) {
      quorum.propose(
          next,
          outcome -> {
            if (outcome instanceof MapOutcome.Refused) {
              quorum.catchUp(known);
            }
          });
    }
    return quorum != null;
  }

  /// Proposes higher peer versions for the map from now on.
  ///
  /// @param limit given the active version and the one that all nodes offer, returns the highest
  ///   that is allowed; must not block
  public void raisePeerVersions(IntBinaryOperator limit) {
    repeat(0, TELL_MS, () -> raisePeerVersion(limit));
  }

  /// Warns the other nodes of long pauses while `isLikely` holds, which is asked at each beat.
  public void warnOfPauses(BooleanSupplier isLikely) {
    mayPause = isLikely;
  }

  /// Whether this or another node warns of pauses, and none has just failed.
  public boolean expectsPauses() {
    return beats.expectsPauses();
  }

  /// Passes the control messages of other nodes to a listener, which must not block.
  public void onControl(BiConsumer<NodeId, String> listener) {
    controlPlane = listener;
  }

  /// Sends a control message, which is lost if there is no connection. It needs peer version 3.
  public void sendControl(NodeId to, String text) {
    SpeakingLink link = spoken.get(to);
    if (link != null && !isClosed) {
      loop.execute(() -> link.say(GossipCodec.encode(new TalkMessage.Control(text))));
    }
  }

  void control(NodeId from, String text) {
    controlPlane.accept(from, text);
  }

  /// The peer versions that a node, which may be this one, shares with this one; null if it is not
  /// heard.
  public @Nullable PeerVersions versionsOf(NodeId node) {
    if (node.equals(table.self())) {
      return transport.greetings().own();
    }
    HearingLink link = heard.get(node);
    return link == null
        ? null
        : new PeerVersions(PeerVersions.FIRST, Math.max(PeerVersions.FIRST, link.settled()));
  }

  /// Whether all nodes that this one hears have said that they have the map of a version.
  public boolean hasSpread(long version) {
    return heard.entrySet().stream()
        .filter(each -> table.facts().isHeard(each.getKey()))
        .allMatch(each -> each.getValue().mapVersion() >= version);
  }

  /// All connections with other nodes, those that this one made first.
  public List<NodeLinkFacts> links() {
    List<NodeLinkFacts> all = new ArrayList<>();
    for (SpeakingLink link : spoken.values()) {
      NodeLinkFacts facts = link.facts();
      if (facts != null) {
        all.add(facts);
      }
    }
    heard.forEach((node, link) -> all.add(link.facts(node)));
    return all;
  }

  @Override
  public void close() {
    isClosed = true;
    spoken.values().forEach(SpeakingLink::close);
    heard.values().forEach(HearingLink::close);
  }

  /// Takes a connection from another node whose first bytes are the magic number, unread.
  ///
  /// @param isMember false if it may only ask for the map
  void accept(Channel channel, boolean isMember) {
    FrameDecoder decoder = GossipCodec.acceptorDecoder();
    channel
        .pipeline()
        .addLast(GossipCodec.silence(), decoder, new HearingLink(channel, decoder, this, isMember));
  }

  /// Over whose connections this node and the one with a peer port speak. Threads: any.
  private Contact contact(NodeAddress peer) {
    for (SpeakingLink link : spoken.values()) {
      if (link.node().peer().equals(peer)) {
        if (heard.containsKey(link.node().id())) {
          return Contact.MUTUAL;
        }
        return link.isUp() ? Contact.ONE_WAY : Contact.NONE;
      }
    }
    return Contact.NONE;
  }

  /// Whether all nodes have peer version 3.
  boolean isSparse() {
    ClusterMap map = table.facts().map();
    return map != null && map.peerVersion() >= PeerVersions.WITH_ROSTER;
  }

  /// Whether this node has a connection over which it speaks to that one.
  boolean reaches(NodeId node) {
    SpeakingLink link = spoken.get(node);
    return link != null && link.isUp();
  }

  /// Whether to ask for a newer map now; not if another node has just been asked for it.
  boolean mayAskFor(long version) {
    long nowNs = clock.monotonicNs();
    if (isSparse() && version <= askedVersion && nowNs - askedNs < ASK_AGAIN_NS) {
      return false;
    }
    askedVersion = version;
    askedNs = nowNs;
    return true;
  }

  PeerTransport transport() {
    return transport;
  }

  ClusterTable table() {
    return table;
  }

  Clock clock() {
    return clock;
  }

  /// Whether the other end of a connection may speak as this node.
  boolean isOf(Channel channel, NodeId node) {
    return !node.equals(table.self()) && (tls == null || tls.isOf(channel, node));
  }

  /// What a node without a map is answered.
  TalkMessage mapFor(Channel channel, NodeId seeker) {
    ClusterMap map = table.facts().map();
    if (map == null || map.node(seeker) == null) {
      return new TalkMessage.Withheld("its map has no node " + seeker);
    }
    if (seeker.equals(table.self()) || heard.containsKey(seeker)) {
      return new TalkMessage.Withheld("another " + seeker + " runs");
    }
    return isOf(channel, seeker)
        ? new TalkMessage.Newest(MapText.encode(map))
        : new TalkMessage.Withheld("this node's certificate is not that of " + seeker);
  }

  /// A node has said who it is.
  void joined(NodeId node, HearingLink link) {
    HearingLink before = heard.put(node, link);
    if (before != null) {
      before.close();
    }
    SpeakingLink back = spoken.get(node);
    if (back != null && !isClosed) { // it may have begun just now; this connects, too
      back.say(GossipCodec.encode(state()));
    }
  }

  /// A connection over which a node spoke is gone; unless there is a newer one, the node is silent.
  void left(NodeId node, HearingLink link) {
    if (heard.remove(node, link)) {
      SpeakingLink there = spoken.get(node);
      if (there != null) {
        beats.lost(there.node().peer());
      }
      table.lost(node);
      ports.lost(node);
      addresses.lost(node);
    }
  }

  /// A node has renewed or withdrawn its warning of pauses.
  void warned(NodeId node, boolean isActive) {
    SpeakingLink there = spoken.get(node);
    if (there != null) {
      beats.warned(there.node().peer(), isActive);
    }
  }

  private boolean isReachable(NodeAddress peer) {
    return spoken.values().stream()
        .anyMatch(link -> link.node().peer().equals(peer) && link.isAcknowledged());
  }

  /// A node has beaten.
  void beaten(NodeId node, TalkMessage.Beat beat) {
    beat.reports().forEach(report -> table.reported(report.node(), report.tenure()));
    SpeakingLink there = spoken.get(node);
    if (there != null) {
      beats.heard(there.node().peer(), partners.contains(node));
    }
  }

  /// A node has said what it serves, and whom it does not reach.
  void heard(NodeId node, TalkMessage.State state) {
    table.heard(node, state.served());
    ports.heard(node, state.unreached());
    addresses.heard(node, state.moved());
    SpeakingLink there = spoken.get(node);
    if (there != null && !partners.contains(node)) {
      beats.heard(there.node().peer(), false);
    }
    if (there != null && !state.unheard().isEmpty() && isWell.getAsBoolean()) {
      TalkMessage.Beat asked = reports(Set.copyOf(state.unheard())::contains);
      if (!asked.reports().isEmpty()) {
        there.say(GossipCodec.encode(asked));
      }
    }
  }

  /// Another node has sent its map. A node that has none takes one that names it.
  ///
  /// @throws MalformedMapException if it is none
  void offer(String text) throws MalformedMapException {
    ClusterMap map = MapText.decode(text);
    boolean isOurs = table.facts().map() != null || map.node(table.self()) != null;
    if (isOurs && table.isNews(map)) {
      offered.accept(map);
    }
  }

  /// What this node says of itself now.
  TalkMessage state() {
    return state(served.get());
  }

  /// Notes why a connection was closed; once, since the other node will try again each second.
  void closed(@Nullable NodeId node, Channel channel, String reason) {
    if (!reason.equals(lastReason)) {
      lastReason = reason;
      LOG.warn(
          "connection between nodes closed node={} remote={} reason={}",
          node,
          SocketText.of(channel.remoteAddress()),
          reason);
    }
  }

  /// Has a connection to each other node of the map, and to nobody else.
  private void follow() {
    ClusterMap map = table.facts().map();
    if (isClosed || map == null || map.equals(followed)) {
      return;
    }
    followed = map;
    partners = NodeBeats.partners(map, table.self());
    for (SpeakingLink link : List.copyOf(spoken.values())) {
      MapNode now = map.node(link.node().id());
      if (now == null || !now.peer().equals(link.node().peer())) {
        spoken.remove(link.node().id());
        beats.lost(link.node().peer());
        link.close();
      }
    }
    for (MapNode node : map.nodes()) {
      if (!node.id().equals(table.self())) {
        spoken.computeIfAbsent(node.id(), _ -> new SpeakingLink(this, node));
      }
    }
    say();
  }

  /// Needs all nodes, because one that is away may come back with any version.
  private void raisePeerVersion(IntBinaryOperator limit) {
    ClusterMap map = table.facts().map();
    int shared = transport.greetings().own().newest();
    if (map == null || map.peerVersion() >= shared) {
      return;
    }
    for (MapNode node : map.nodes()) {
      if (!node.id().equals(table.self())) {
        HearingLink link = heard.get(node.id());
        shared = Math.min(shared, link == null ? PeerVersions.NONE : link.settled());
      }
    }
    int permitted = limit.applyAsInt(map.peerVersion(), shared);
    if (permitted > map.peerVersion()) {
      propose(map.nextWith(ClusterMap.PEER_VERSION, Integer.toString(permitted)));
    }
  }

  private void beat() {
    boolean isHealthy = isWell.getAsBoolean();
    warn(mayPause.getAsBoolean() && isHealthy); // a hung disk gets no extra time
    beats.beat(isWarning);
    if (isHealthy) {
      boolean hasReports = beatCount++ % BEATS_PER_REPORT == 0 && !isSparse();
      ByteBuf beat = hasReports ? GossipCodec.encode(reports(_ -> true)) : BEAT;
      spoken.forEach((node, link) -> {
        if (partners.contains(node)) {
          link.beat(beat);
        }
      });
      beat.release();
    }
  }

  private void warn(boolean isActive) {
    ClusterMap map = isActive || isWarning ? table.facts().map() : null;
    isWarning = isActive;
    if (map != null && map.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS) {
      ByteBuf warning = GossipCodec.encode(new TalkMessage.PauseWarning(isActive));
      spoken.values().forEach(link -> link.beat(warning));
      warning.release();
    }
  }

  /// Only what was heard at first hand, so that no report outlives its primary.
  private TalkMessage.Beat reports(Predicate<NodeId> isWanted) {
    return new TalkMessage.Beat(
        table.facts().shards().stream()
            .filter(shard -> isWanted.test(shard.primary().node().id()))
            .filter(shard -> shard.isServed() && beats.isThere(shard.primary().node().peer()))
            .map(shard ->
                new TalkMessage.Report(
                    shard.primary().node().id(), new Tenure(shard.number(), shard.epoch())))
            .toList());
  }

  /// Says what this node serves, to itself as well.
  private void say() {
    Served own = served.get();
    table.heard(table.self(), own);
    addresses.heard(table.self(), addresses.moved());
    table.look();
    if (!isClosed && !spoken.isEmpty()) {
      ByteBuf state = GossipCodec.encode(state(own));
      spoken.values().forEach(link -> link.say(state.retainedDuplicate()));
      state.release();
    }
  }

  private TalkMessage state(Served own) {
    ClusterMap map = table.facts().map();
    List<NodeId> unheard =
        isSparse()
            ? spoken.keySet().stream().filter(id -> !table.facts().isHeard(id)).sorted().toList()
            : List.of();
    return new TalkMessage.State(
        map == null ? 0 : map.version(), own, ports.unreached(), unheard, addresses.moved());
  }
}
