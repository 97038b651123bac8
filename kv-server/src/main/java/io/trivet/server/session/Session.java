package io.trivet.server.session;

import io.trivet.server.acl.Account;
import io.trivet.server.acl.User;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Message;
import io.trivet.server.pubsub.PrimaryAnnouncement;
import io.trivet.server.pubsub.Publication;
import io.trivet.server.pubsub.Subscriber;
import io.trivet.server.pubsub.Subscriptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorCode;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.tracking.Notice;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ClientFacts;
import io.trivet.server.view.ClientKind;
import io.trivet.server.view.ClientTraits;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ConnectionType;
import io.trivet.server.view.Download;
import io.trivet.server.view.ReplyMode;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's state.
///
/// Longer than other files because it joins all parts of a client, each a class of its own.
///
/// Threads: the connection's event loop; a worker while the connection is parked for it. What
/// others may see of it, [#facts], [#endWait] and identity, is for any.
public final class Session implements SessionAccess, Subscriber {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  private static final int UNAUTHENTICATED_SUBSCRIPTIONS = 64;

  private final long id;

  private final Outbox outbox;
  private final ClientLink link;
  private final RespEncoder encoder;
  private final Monitors monitors;

  private final long connectedAtNs;
  private final ClientTraits traits = new ClientTraits();
  private final Transaction transaction = new Transaction(this::recount);
  private final ClientTotals.Part totals;
  private final Subscriptions subscriptions;
  private final Publisher publisher;
  private final SessionBuffers buffers;
  private final RetainedState retained;
  private final Inbox inbox;
  private final SessionActivity activity;
  private final StrayClient stray;
  private final SessionUser user;

  private volatile LocalMember member;
  private volatile int protocol = RespEncoder.RESP2;
  private volatile int databaseIndex;
  private volatile boolean isAuthenticated;
  private volatile boolean hasSentinelPassword;
  private volatile boolean isMonitor;
  private volatile boolean isReadOnly;
  private volatile boolean closesAfterReply;
  private volatile @Nullable BlockedCall blockedCall;
  private volatile @Nullable ClientWait wait;
  private volatile boolean isHeld;
  private volatile @Nullable Tracker tracker;
  private boolean isErrorAnswered;
  private long standbyRulesId = PlacementRules.ANY_ID;
  private volatile boolean isGone;
  private Runnable whenGone = () -> {};
  private Runnable whenTrackingIsSet = () -> {};

  /// A session that is authenticated from the start if the server asks for no password.
  Session(
      long id,
      ServerAccess server,
      Outbox outbox,
      ClientLink link,
      RespEncoder encoder,
      Monitors monitors,
      Traffic traffic,
      ClientMemory clientMemory,
      ClientTotals.Part totals) {
    this.id = id;
    this.totals = totals;
    this.member = new LocalMember(server, traffic);
    this.outbox = outbox;
    this.link = link;
    this.encoder = encoder;
    this.monitors = monitors;

    this.user = new SessionUser(this, link, server.access());
    this.isAuthenticated = isTrusted();
    this.connectedAtNs = server.clock().monotonicNs();
    this.subscriptions = new Subscriptions(server.channels(), this, this::recount);
    this.publisher = new Publisher(this, link, outbox, transaction);
    this.activity = new SessionActivity(connectedAtNs);
    this.buffers =
        new SessionBuffers(this, link, outbox, publisher, activity, clientMemory.newPart(), totals);
    this.retained = new RetainedState(this, clientMemory);
    this.inbox = new Inbox(link, buffers, this::isReplyDue);
    this.stray = new StrayClient(this, server.clock().wallMs());
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public ServerAccess server() {
    return member.server();
  }

  /// The member that executes its present command, or executed its last one.
  public LocalMember member() {
    return member;
  }

  /// The next command of this client of the node port runs on another member.
  public void moveTo(LocalMember next) {
    member = next;
  }

  /// The placement rules by which the request was routed to a standby; else `ANY_ID`.
  public long standbyRulesId() {
    return standbyRulesId;
  }

  public void standbyRulesId(long id) {
    standbyRulesId = id;
  }

  /// The slots that another node assumes this member to have; null if it names none.
  public @Nullable AssumedLayout assumedLayout() {
    return link.assumedLayout();
  }

  /// Whether it need not say who it is.
  private boolean isTrusted() {
    return link.entrance() == Entrance.PEER || !server().access().isLoginRequired();
  }

  @Override
  public boolean isOnOwnPort() {
    return link.entrance() == Entrance.NODE;
  }

  @Override
  public boolean isOnShardPort() {
    return server().cluster() != null && link.entrance() == Entrance.MEMBER;
  }

  @Override
  public boolean isOtherNode() {
    return link.entrance() == Entrance.PEER;
  }

  @Override
  public boolean isEarly() {
    return isOnShardPort() && member.shard() == ClusterAccess.NO_SHARD;
  }

  /// Through which door the client came.
  public Entrance entrance() {
    return link.entrance();
  }

  /// Where the client connects from, `IP:PORT`.
  public String address() {
    return link.address();
  }

  @Override
  public String host() {
    return link.host();
  }

  @Override
  public boolean isLocal() {
    return link.isLocal();
  }

  @Override
  public ConnectionType connectionType() {
    return link.type();
  }

  @Override
  public ScheduledExecutorService loop() {
    return link.loop();
  }

  @Override
  public int protocol() {
    return protocol;
  }

  @Override
  public void useProtocol(int version) {
    protocol = version;
  }

  @Override
  public int databaseIndex() {
    return databaseIndex;
  }

  @Override
  public void select(int database) {
    databaseIndex = database;
  }

  @Override
  public boolean isAuthenticated() {
    return isAuthenticated;
  }

  @Override
  public void logIn(Account account) {
    user.logIn(account);
    isAuthenticated = true;
  }

  @Override
  public User user() {
    return user.user();
  }

  /// Who the client is, for those who bring its requests.
  public SessionUser identity() {
    return user;
  }

  @Override
  public boolean isSentinelClient() {
    return server().group().facts() != null
        && (hasSentinelPassword || sentinelPassword().isEmpty())
        && subscriptions.told(ChannelKind.CHANNEL) + subscriptions.told(ChannelKind.SHARD)
            < UNAUTHENTICATED_SUBSCRIPTIONS;
  }

  @Override
  public boolean admitSentinelClient(Bytes password) {
    byte[] wanted = sentinelPassword().getBytes(StandardCharsets.ISO_8859_1);
    hasSentinelPassword =
        wanted.length > 0
            && server().group().facts() != null
            && MessageDigest.isEqual(wanted, password.array());
    return hasSentinelPassword;
  }

  private String sentinelPassword() {
    return server().config().get(GroupOptions.SENTINEL_REQUIREPASS);
  }

  @Override
  public boolean isReadOnly() {
    return isReadOnly;
  }

  @Override
  public void readOnly(boolean isTrue) {
    isReadOnly = isTrue;
  }

  @Override
  public boolean inTransaction() {
    return transaction.isOpen();
  }

  @Override
  public void beginTransaction() {
    transaction.open();
  }

  @Override
  public void dropTransaction() {
    transaction.close();
  }

  @Override
  public void unwatch() {
    transaction.unwatch();
  }

  public Transaction transaction() {
    return transaction;
  }

  @Override
  public ClientTraits traits() {
    return traits;
  }

  @Override
  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /// What the client keeps between its requests.
  public RetainedState retained() {
    return retained;
  }

  @Override
  public void requireRoom(long bytes) {
    retained.requireRoom(bytes);
  }

  @Override
  public @Nullable Tracker tracker() {
    return tracker;
  }

  @Override
  public void tracker(@Nullable Tracker started) {
    Tracker before = tracker;
    if (before != null && started == null) {
      before.stop();
    }
    tracker = started;
    whenTrackingIsSet.run();
  }

  /// Runs something after each [#tracker(Tracker)], before its command is answered.
  public void whenTrackingIsSet(Runnable action) {
    whenTrackingIsSet = action;
  }

  @Override
  public boolean monitor() {
    boolean isNew = !isMonitor;
    isMonitor = true;
    if (isNew) {
      monitors.add(this);
    }
    return isNew;
  }

  @Override
  public void reset() {
    isMonitor = false;
    isReadOnly = false;
    monitors.remove(this);
    transaction.close();
    subscriptions.endAll();
    tracker(null);
    traits.reset();
    databaseIndex = 0;
    protocol = RespEncoder.RESP2;
    user.reset();
    isAuthenticated = isTrusted();
    hasSentinelPassword = false;
  }

  @Override
  public void closeAfterReply() {
    closesAfterReply = true;
  }

  public boolean closesAfterReply() {
    return closesAfterReply;
  }

  // Requests

  /// A request came.
  public void began(CommandSpec spec) {
    inbox.deliver();
    activity.came(spec.name());
    publisher.began(spec);
    isErrorAnswered = false;
    if (isHeld) {
      isHeld = false;
      recount();
    }
  }

  /// The settings with which its next command is executed.
  public Caller caller() {
    return traits.leavesAccessClock() ? Caller.NO_TOUCH : Caller.PLAIN;
  }

  /// The request is held back for a pause or a primary; then it comes again.
  public void held() {
    isHeld = true;
    recount();
  }

  /// Why this session may not run a command now, or null.
  public @Nullable CommandError refusal(CommandSpec spec, Request request) {
    return SessionRules.refusal(spec, request, this);
  }

  /// Closes the client if it stays with a member that cannot serve it.
  public StrayClient stray() {
    return stray;
  }

  /// Whether a command may write: by itself, or by what it executes.
  public boolean writes(CommandSpec spec) {
    return SessionRules.writes(spec, transaction);
  }

  /// Whether a command may need memory: by itself, or by what it executes.
  public boolean needsMemory(CommandSpec spec) {
    return SessionRules.needsMemory(spec, this);
  }

  /// Whether the client is to be closed, so that it looks for another node.
  public boolean isShutOut() {
    return stray.isShutOut();
  }

  /// Why the client may not even connect, or null.
  public @Nullable CommandError admission() {
    CommandError refusal = SessionRules.admission(this, link);
    if (refusal != null) {
      traffic().countRefused();
    }
    return refusal;
  }

  /// Where bytes of this client are counted.
  public Traffic traffic() {
    return member.traffic();
  }

  @Override
  public boolean isMonitor() {
    return isMonitor;
  }

  // Replies

  public Outbox outbox() {
    return outbox;
  }

  public SessionBuffers buffers() {
    return buffers;
  }

  /// Whether replies may be put into the outbox by others than this session.
  public boolean takesReplies() {
    return traits.replyMode() == ReplyMode.ON;
  }

  @Override
  public long observedSequence() {
    return link.entrance() == Entrance.PEER
        ? server().storage().committedSequence() // its clients come by other connections, too
        : outbox.highestNeeded();
  }

  @Override
  public void whenCommitted(Runnable action) {
    outbox.whenCommitted(outbox.highestNeeded(), action);
  }

  @Override
  public Download download() {

    return new ClientDownload(this, link);
  }

  /// Answers a request: the bytes leave when `sequence` is committed. What it published goes to
  /// those who listen.
  public void reply(Reply reply, long sequence) {
    ReplyMode mode = traits.replyMode();
    int bytesBefore = outbox.openBytes();
    if (mode.replies() || isMessage(reply)) {
      try {
        encoder.write(reply, outbox.open(), protocol);
      } catch (OutOfMemoryError e) {
        buffers.closeForBuffers(e);
      }
    }
    outbox.replied(bytesBefore, sequence); // if unwanted too: later ones and WAIT say it is done
    if (mode != ReplyMode.ON) {
      traits.replyMode(mode.afterReply());
    }
    isErrorAnswered = reply instanceof Reply.Failure;
    if (reply instanceof Reply.Failure(String text)) {
      countError(text);
    }
    Tracker tracking = tracker;
    if (tracking != null) {
      tracking.answered(transaction.isOpen() || activity.command().startsWith("client|"));
    }
    inbox.deliver();
    publisher.answered(sequence);
  }

  /// Whether the last answer was an error.
  public boolean isErrorAnswered() {
    return isErrorAnswered;
  }

  /// Answers a line that is an error already.
  public void replyText(String error) {
    encoder.error(error, outbox.open());
    countError(error);
  }

  /// Counts an error that is part of an answer, unless a forwarding node will retry the request.
  public void countError(String text) {
    if (entrance() == Entrance.PEER && CommandError.isOfRole(text)) {
      return;
    }
    String code = ErrorCode.of(text);
    if (ErrorCode.isOfServer(code)) {
      server().statistics().errors().record(code);
    } else {
      server().statistics().errors().recordCustom(code);
    }
  }

  private static boolean isMessage(Reply reply) {
    return switch (reply) {
      case Reply.Aggregate(Reply.Form form, var _) -> form == Reply.Form.PUSH;
      case Reply.Several(List<? extends Reply> replies) ->
          !replies.isEmpty() && isMessage(replies.getFirst());
      default -> false;
    };
  }

  // Messages

  /// Whether its next message has to wait until less is under way (I36).
  public boolean isAheadOfDelivery() {
    return publisher.isAheadOfDelivery();
  }

  /// Whether a command has to wait until fewer keyspace events are under way (I36).
  public boolean isAheadOfEvents(CommandSpec spec) {
    return server().channels().isFlooded() && writes(spec);
  }

  @Override
  public void publish(Publication publication) {
    publisher.publish(publication);
  }

  /// The heap that the messages of the current request take until it is answered.
  public long publishedBytes() {
    return publisher.publishedBytes();
  }

  /// Delivers the messages of a request whose reply another node has given.
  public void deliverPublications() {
    publisher.answered(0);
  }

  /// The request under way has been taken back: nobody hears what it published.
  public void dropPublications() {
    publisher.drop();
  }

  @Override
  public void receive(Message message, long sequence) {
    inbox.deliver(); // the events of what the publisher has written before
    put(message, sequence);
  }

  @Override
  public void post(Message message, long sequence) {
    inbox.post((long) message.head().length + message.body().length, () -> put(message, sequence));
  }

  @Override
  public void post(Notice notice, long sequence) {
    inbox.post(notice.heapBytes(), () -> put(notice, sequence));
  }

  /// Has the notices that were posted leave together with what stands before them.
  public void sealNotices() {
    outbox.joinWrites();
    inbox.deliver();
    outbox.seal();
  }

  private void put(Notice notice, long sequence) {
    boolean takesPushes = protocol == RespEncoder.RESP3 || isOtherNode();
    byte[] encoded = notice.encode(takesPushes, subscriptions.isAny());
    if (!isGone && isAuthenticated && encoded.length > 0) {
      buffers.put(encoded[0], encoded, sequence);
    }
  }

  /// Whether a client that tracks keys is about to be answered; one that waits for keys is not.
  private boolean isReplyDue() {
    Tracker tracking = tracker;
    BlockedCall call = blockedCall;
    return tracking != null && (call == null ? tracking.isReplyDue() : call.isClaimed());
  }

  @Override
  public int heardShard() {
    ClusterAccess access = server().cluster();
    return access == null || isOnOwnPort() ? ALL_SHARDS : access.shard();
  }

  @Override
  public void lose() {
    link.onLoop(link::abort);
  }

  @Override
  public boolean mayHear(Message message) {
    return isAuthenticated || PrimaryAnnouncement.isOne(message);
  }

  private void put(Message message, long sequence) {
    if (isGone
        || !mayHear(message)
        || !subscriptions.covers(message)
        || !user.mayListen(message.kind(), message.name())) {
      return;
    }
    byte first = message.first(protocol == RespEncoder.RESP3);
    buffers.put(first, message.head(), message.body(), sequence);
  }

  /// Puts a line of MONITOR that has reached the loop.
  void putMonitorLine(byte[] line) {
    if (isMonitor && !isGone) {
      // On the node port, lines come from several members, whose sequences differ.
      buffers.put(line[0], line, isOnOwnPort() ? 0 : server().saves().appendedSequence());
    }
  }

  /// The connection has been served for this turn of its loop.
  ///
  /// @param nowNs on the monotonic clock: one reading serves all connections of the turn
  public void endTurn(long nowNs) {
    publisher.endTurn();
    activity.at(nowNs);
    buffers.checkMemory(nowNs);
  }

  /// Whether it waits for what other clients do, and may so wait for ever.
  public boolean waitsForOthers() {
    return blockedCall != null || wait != null;
  }

  // Waits

  /// The blocking command that this session waits for, or null.
  public @Nullable BlockedCall blockedCall() {
    return blockedCall;
  }

  public void blockedCall(@Nullable BlockedCall call) {
    BlockedCall before = blockedCall;
    if (before != null) {
      before.dropTimeout();
    }
    blockedCall = call;
    recount();
    if (call != null && tracker != null) {
      link.onLoop(inbox::deliver); // what has waited for a reply that is not coming yet
    }
  }

  /// Notes another wait that can be ended from outside, or with null that there is none any more.
  public void waiting(@Nullable ClientWait endable) {
    wait = endable;
    recount();
  }

  private void recount() {
    totals.update(this);
  }

  boolean isWaiting() {
    return waitsForOthers() || isHeld;
  }

  boolean endWait(boolean isError) {
    BlockedCall call = blockedCall;
    ClientWait other = wait;
    return (call != null && call.end(isError)) || (other != null && other.end(isError));
  }

  // The end

  /// Closes without another reply.
  void abort() {
    link.dismiss();
  }

  /// The push that invalidates all keys; empty unless this connection receives the invalidations of
  /// its own reads.
  public byte[] lastInvalidation() {
    return Tracker.redirectOf(tracker) == 0 && !isOtherNode()
        ? new Notice.Invalidation(null, false).encode(protocol == RespEncoder.RESP3, false)
        : new byte[0];
  }

  /// Runs something when the connection is gone.
  void whenGone(Runnable action) {
    whenGone = action;
  }

  /// The connection is gone.
  public void disconnected() {
    isGone = true;
    recount();
    buffers.release();
    transaction.abandon(() -> {
      subscriptions.endAll();
      tracker(null);
      monitors.remove(this);
    });
    ClientWait ended = wait;
    if (ended != null) {
      ended.end(false);
    }
    whenGone.run();
  }

  /// Whether the client has disconnected.
  public boolean isGone() {
    return isGone;
  }

  // What others see

  /// For how long nothing has come or gone.
  long idleNs() {
    return server().clock().monotonicNs() - activity.atNs();
  }

  /// Whether it may be closed for doing nothing. The copy of a backup waits for its turn, and has a
  /// bound of its own.
  boolean mayIdle() {
    return !isMonitor && kind() == ClientKind.NORMAL && !server().backups().hasCopy(id);
  }

  /// Closes the client if it does nothing for longer than this, and waits for nothing.
  void closeIfIdle(long mostNs) {
    if (!isGone && !link.isParked() && idleNs() > mostNs) {
      LOG.info("idle client closed id={}", id);
      abort();
    }
  }

  @Override
  public ClientFacts facts() {
    long ageNs = server().clock().monotonicNs() - connectedAtNs;
    return SessionFacts.of(this, link, activity.command(), ageNs);
  }

  ClientKind kind() {
    if (entrance() == Entrance.PEER) {
      return ClientKind.NODE;
    }
    return subscriptions.isAny() ? ClientKind.PUBSUB : ClientKind.NORMAL;
  }
}
