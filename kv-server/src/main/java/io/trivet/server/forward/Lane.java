package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.MapNode;
import io.trivet.server.receipt.Outcome;
import io.trivet.server.receipt.Outcomes;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.ClusterFacts;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way from an event loop to a [Target], as the primary of a shard, whoever that is: one
/// connection at a time, in which the requests of many clients stand in the order in which they
/// were given. On a shared lane, a request that waits at the member is overtaken by those of other
/// clients (ADR 0091).
///
/// What a member refuses because of its role was not executed, nor was anything behind it: it goes
/// to the next primary, in the same order, until its time is up: its own, or that of a shard which
/// has been without a primary for so long. What was under way when a connection broke is tried
/// again only if that changes nothing (I28). The next primary tells which writes were not applied,
/// and has the replies of the others (ADR 0101). A request that two primaries have failed to answer
/// goes to no third one (ADR 0106).
///
/// A lane assumes the slots that its shard had when it was made. After a split the primary refuses
/// it, and its requests are handed back to be routed again.
///
/// Threads: the event loop. Bounded by what each client may have under way (I36).
final class Lane {
  private static final Logger LOG = LoggerFactory.getLogger(Lane.class);

  private static final int RETRY_MS = 20;
  private static final int LARGE_BYTES = 1 << 20;

  /// The least memory that a parcel keeps if it leaves alone.
  static final int FIRST_BYTES = 1 << 12;

  /// The one client of a private lane, for whom the other end notes something on the connection.
  interface Owner {
    /// Takes a push, without its first byte; a character stands for each byte.
    void pushed(String push);

    /// The connection has ended, with what was noted. Unless the lane is closed there will be
    /// another.
    void interrupted(Lane lane);

    /// A split has made the lane obsolete.
    void obsolete(Lane lane);
  }

  /// What a connection that has ended left unanswered, in order.
  ///
  /// @param servedNs until when there was somebody to wait for
  private record Lost(Deque<Parcel> sent, long servedNs, long connection) {}

  private final LaneLoop loop;
  private final Target target;
  private final @Nullable Owner owner;
  private final boolean isShared;
  private int protocol;

  /// What has not been sent on the present connection.
  private final ArrayDeque<Parcel> waiting = new ArrayDeque<>();

  /// Stands before all that wait, until the next connection tells whether its writes are in doubt.
  private @Nullable Lost lost;

  /// The last parcel of [#beginFirst].
  private @Nullable Parcel setup;

  /// The requests that were given since the last flush; null if none were.
  private @Nullable ByteBuf out;

  private boolean isFlushAwaited;
  private boolean isSeeking;
  private boolean isBound;
  private boolean isClosed;
  private boolean isObsolete;
  private boolean wasReady;
  private int lostConnections;
  private @Nullable LaneConnection connection;
  private @Nullable NodeId lastNode;

  /// Opened at most once in each outage of the target.
  private @Nullable EarlyConnection early;

  /// @param protocol of the replies, 2 or 3
  Lane(LaneLoop loop, Target target, int protocol) {
    this(loop, target, protocol, null);
  }

  /// @param owner null unless it is private
  Lane(LaneLoop loop, Target target, int protocol, @Nullable Owner owner) {
    this(loop, target, protocol, owner, false);
  }

  private Lane(
      LaneLoop loop, Target target, int protocol, @Nullable Owner owner, boolean isShared) {
    this.isShared = isShared;
    this.owner = owner;
    this.loop = loop;
    this.target = target;
    this.protocol = protocol;
  }

  /// A lane for many clients, whose requests keep no state in the session at the other end.
  static Lane shared(LaneLoop loop, Target target, int protocol) {
    return new Lane(loop, target, protocol, null, true);
  }

  boolean isShared() {
    return isShared;
  }

  Target target() {
    return target;
  }

  int protocol() {
    return protocol;
  }

  /// The other end is about to be told to reply in another protocol.
  void protocol(int version) {
    protocol = version;
  }

  @Nullable Owner owner() {
    return owner;
  }

  boolean isPrivate() {
    return owner != null;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Whether it has handed requests back because of a split.
  boolean isObsolete() {
    return isObsolete;
  }

  /// Changes whenever the other end forgets what it has noted.
  int lostConnections() {
    return lostConnections;
  }

  /// Takes a parcel that goes ahead of all that wait; only while there is no connection.
  void beginFirst(Parcel parcel, int mostBytes) {
    ByteBuf own = loop.buffer(mostBytes);
    parcel.place(own);
    own.release();
    waiting.addFirst(parcel);
    setup = parcel;
  }

  /// Has everything go over the present connection from now on. If that ends nothing is tried
  /// again: the other end had noted something for it.
  void bind() {
    isBound = true;
  }

  /// The other end has noted nothing any more.
  void unbind() {
    isBound = false;
  }

  /// Takes a parcel, to which commands may be added as long as it [#isOpen].
  ///
  /// @param mostBytes of its first command. If there is no memory for them it is not taken: half a
  ///   parcel would get the replies of other clients.
  void begin(Parcel parcel, int mostBytes) {
    ByteBuf buffer = out;
    if (buffer == null || mostBytes > buffer.maxWritableBytes()) {
      ByteBuf full = buffer;
      buffer = loop.buffer(FIRST_BYTES);
      out = buffer;
      if (full != null) {
        var _ = send(full);
      }
    }
    parcel.place(buffer.ensureWritable(mostBytes));
    waiting.add(parcel);
    if (!isFlushAwaited) {
      isFlushAwaited = true;
      loop.execute(this::flush);
    }
  }

  /// Whether the parcel is the last one and has not left.
  boolean isOpen(Parcel parcel) {
    return out != null && out.readableBytes() < LARGE_BYTES && parcel.isOpenIn(out);
  }

  private void flush() {
    isFlushAwaited = false;
    ByteBuf bytes = out;
    if (bytes == null) {
      return;
    }
    out = null;
    if (!send(bytes) && !isSeeking) {
      seek();
    }
  }

  /// Sends all that waits, whose requests these are; false if it has to wait on for a connection.
  private boolean send(ByteBuf bytes) {
    LaneConnection open = connection;
    if (open != null && open.isOutdated()) {
      open.close();
    }
    if (open != null && open.isReady()) {
      open.send(bytes, waiting);
      return true;
    }
    bytes.release();
    return false;
  }

  /// Looks for the primary, if anything waits for it.
  private void seek() {
    isSeeking = false;
    ClusterFacts known = loop.cluster().facts();
    dropLate(known);
    if (isBound && connection == null) {
      resolveLost(Outcomes.UNKNOWN);
      failWaiting();
    }
    if (isClosed || !hasUnsent() || connection != null) {
      return;
    }
    // Even an obsolete lane first asks the next primary what became of its writes.
    if (lost == null && target.isObsolete(known)) {
      handBack(known);
      return;
    }
    isObsolete = false; // the known placement rules may have gone back and forth
    Target.Place place = target.find(known);
    if (place != null) {
      connection = LaneConnection.open(loop, this, place, early);
      early = null;
      lastNode = place.node().id();
    } else {
      MapNode successor = isShared && early == null ? target.successor(known, lastNode) : null;
      if (successor != null) {
        early = EarlyConnection.open(loop, successor);
      }
      isSeeking = true;
      long leftMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNs(known)));
      loop.cluster().await(known, leftMs, loop.executor(), this::seek);
    }
  }

  private void failWaiting() {
    for (Parcel parcel = waiting.poll(); parcel != null; parcel = waiting.poll()) {
      parcel.fail(target.absence(loop.cluster().facts()));
    }
  }

  private boolean hasUnsent() {
    return lost != null || !waiting.isEmpty();
  }

  private void handBack(ClusterFacts known) {
    isObsolete = true;
    resolveLost(Outcomes.UNKNOWN);
    releaseOut(); // so that no command joins these parcels
    for (Parcel parcel = waiting.poll(); parcel != null; parcel = waiting.poll()) {
      parcel.misrouted(this, target.absence(known));
    }
    if (owner != null) {
      owner.obsolete(this);
    }
  }

  /// Tries again after a pause, or as soon as there is news, such as a new primary.
  private void seekLater() {
    if (!isSeeking) {
      isSeeking = true;
      loop.cluster().await(loop.cluster().facts(), RETRY_MS, loop.executor(), this::seek);
    }
  }

  /// Answers those whose time is up: nothing of them was executed.
  private void dropLate(ClusterFacts known) {
    if (lost != null && leftNs(known) < 0) {
      resolveLost(Outcomes.UNKNOWN);
    }
    while (!waiting.isEmpty() && leftNs(known) < 0) {
      waiting.remove().fail(target.absence(known));
    }
  }

  /// For how long the first one that waits may go on.
  private long leftNs(ClusterFacts known) {
    long nowNs = loop.nowNs();
    long endNs = loop.deadlineNs(target.lastServedNs(known, nowNs));
    long ownNs = lost == null ? waiting.getFirst().deadlineNs() : loop.deadlineNs(lost.servedNs());
    return Math.min(ownNs - nowNs, endNs - nowNs);
  }

  /// The connection is there and welcome: sends all that waits.
  void ready(LaneConnection made) {
    wasReady = true;
    ByteBuf given = out;
    ByteBuf all =
        loop.buffer(Math.toIntExact(waiting.stream().mapToLong(Parcel::movedBytes).sum()));
    for (Parcel parcel : waiting) {
      parcel.move(all);
    }
    if (given != null) {
      out = null;
      given.release();
    }
    made.send(all, waiting);
  }

  /// The connection has ended, or never began.
  ///
  /// @param sent what was sent and is not answered, in order
  /// @param servedNs until when there was somebody to wait for
  /// @param id as in its [Welcome]
  void ended(Deque<Parcel> sent, long servedNs, long id) {
    connection = null;
    // A recorded reply to the setup would leave the next connection without it.
    boolean mayContinue = !isClosed && !isBound && !sent.contains(setup);
    if (id != 0 && mayContinue && sent.stream().anyMatch(Parcel::needsReceipts)) {
      lost = new Lost(sent, servedNs, id);
    } else {
      takeBack(sent, servedNs, Outcomes.UNKNOWN);
    }
    if (wasReady) {
      wasReady = false;
      lostConnections++;
      if (owner != null) {
        failTied();
        owner.interrupted(this);
      }
    }
    if (hasUnsent()) {
      seekLater();
    }
  }

  /// What the next connection is to ask about.
  LostRequests lostRequests() {
    return lost == null
        ? LostRequests.NONE
        : new LostRequests(lost.connection(), lost.sent().getFirst().position());
  }

  /// Answers or resends what the last connection left unanswered.
  void resolveLost(Outcomes outcomes) {
    Lost last = lost;
    if (last != null) {
      lost = null;
      takeBack(last.sent(), last.servedNs(), outcomes);
      if (setup != null && waiting.remove(setup)) {
        waiting.addFirst(setup);
      }
      if (owner != null) {
        failTied();
      }
      if (isBound) {
        failWaiting();
      }
    }
  }

  private void takeBack(Deque<Parcel> sent, long servedNs, Outcomes outcomes) {
    answerExecuted(sent, outcomes);
    for (Parcel parcel = sent.pollLast(); parcel != null; parcel = sent.pollLast()) {
      if (parcel.isAnswered()) {
        parcel.end();
      } else if (isClosed) {
        abandon(parcel);
      } else if (parcel.isLostTwice()) {
        parcel.fail(ErrorText.LOST_WITH_TWO_PRIMARIES.text());
      } else {
        parcel.dropAnswered();
        parcel.comeBack(servedNs);
        waiting.addFirst(parcel);
      }
    }
  }

  private void failTied() {
    List<Parcel> tied = waiting.stream().filter(Parcel::isTied).toList();
    waiting.removeIf(Parcel::isTied);
    tied.forEach(parcel -> parcel.fail(target.absence(loop.cluster().facts())));
  }

  /// Answers the writes that may have been executed, and what their clients sent before them.
  private void answerExecuted(Deque<Parcel> sent, Outcomes outcomes) {
    Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
    Set<Object> doubtful = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Iterator<Parcel> all = sent.descendingIterator(); all.hasNext(); ) {
      Parcel parcel = all.next();
      Object client = parcel.receiver().client();
      List<Outcome> answered = parcel.answerExecuted(written.contains(client), outcomes);
      if (!answered.isEmpty()) {
        written.add(client);
      }
      boolean isOfNode = parcel.clientId() == BatchHeader.ALL_CLIENTS;
      if (!isOfNode
          && (answered.contains(Outcome.UNKNOWN) || answered.contains(Outcome.NOT_APPLIED))) {
        doubtful.add(client);
      }
    }
    if (!doubtful.isEmpty() && !isClosed) { // a client that disconnects closes its own lanes
      LOG.warn(
          "a forwarding connection ended with writes outstanding; their clients get INDOUBT"
              + " target={} clients={}",
          target,
          doubtful.size());
    }
  }

  /// Ends it, with what is under way: nobody wants the replies.
  void close() {
    isClosed = true;
    LaneConnection open = connection;
    if (open != null) {
      open.close();
    }
    resolveLost(Outcomes.UNKNOWN);
    for (Parcel parcel = waiting.poll(); parcel != null; parcel = waiting.poll()) {
      abandon(parcel);
    }
    releaseOut();
  }

  private void releaseOut() {
    ByteBuf bytes = out;
    if (bytes != null) {
      out = null;
      bytes.release();
    }
  }

  /// On a private lane it may be a part of a split command, which keeps the replies to the others.
  private void abandon(Parcel parcel) {
    if (isPrivate()) {
      parcel.fail(ErrorText.IN_DOUBT.text());
    } else {
      parcel.free();
    }
  }
}
