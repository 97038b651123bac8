package io.trivet.server.forward;

import io.trivet.server.execute.Client;
import io.trivet.server.resp.Request;
import io.trivet.server.tracking.Notice;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.tracking.TrackingOptions;
import io.trivet.server.tracking.TrackingOptions.Mode;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The lanes of a client that tracks keys: a private one to each shard that it uses, this member's
/// too. The primary tracks for that connection as for any client, and what it pushes is passed on
/// (ADR 0026).
///
/// When a connection ends, invalidations may be lost: the client is told to empty its cache, and
/// the next connection tracks again (ADR 0064). If that fails, the client is closed.
///
/// Threads: the client's event loop.
final class TrackedLanes implements Lane.Owner {
  private static final Request CACHING_YES = Request.of("CLIENT", "CACHING", "YES");
  private static final Request CACHING_NO = Request.of("CLIENT", "CACHING", "NO");

  private final Client client;
  private final LaneLoop loop;
  private final PendingRequests pending;
  private final Tracker tracker;
  private final Map<Target, Lane> lanes = new HashMap<>();

  /// Those that have lost their connection, and do not track again yet.
  private final Set<Lane> interrupted = new HashSet<>();

  /// Those that the shards know of, and would refuse a second time.
  private Set<Bytes> prefixes = Set.of();

  private boolean isConfigured;
  private boolean isClosed;

  TrackedLanes(Client client, LaneLoop loop, PendingRequests pending, Tracker tracker) {
    this.client = client;
    this.loop = loop;
    this.pending = pending;
    this.tracker = tracker;
  }

  /// Tells the shards what CLIENT TRACKING ON has just said. Its reply leaves behind theirs.
  void configure() {
    List<Bytes> added = tracker.prefixes().stream().filter(p -> !prefixes.contains(p)).toList();
    prefixes = Set.copyOf(tracker.prefixes());
    lanes.values().forEach(lane -> prepare(lane, tracking(added)));
    coverAllIfBroadcast();
    isConfigured = true;
  }

  private void coverAllIfBroadcast() {
    if (tracker.options().mode() == Mode.BCAST) {
      loop.cluster().facts().shards().forEach(shard -> open(shard, client.session().protocol()));
    }
  }

  /// The lane to a shard, whose replies are in the given protocol.
  Lane lane(ShardFacts shard, int protocol) {
    Lane lane = open(shard, protocol);
    if (lane.protocol() != protocol) {
      lane.protocol(protocol);
      prepare(lane, Request.of("HELLO", Integer.toString(protocol)));
    }
    return lane;
  }

  private Lane open(ShardFacts shard, int protocol) {
    return lanes.computeIfAbsent(
        new Target.Primary(shard),
        target -> {
          Lane lane = new Lane(loop, target, protocol, this);
          Request request = tracking(tracker.prefixes());
          if (isConfigured) { // with BCAST, only after a split
            pending.prepare(lane, request, reply -> preparedLate(lane, reply));
          } else {
            prepare(lane, request);
          }
          return lane;
        });
  }

  private void prepare(Lane lane, Request request) {
    pending.prepare(lane, request, reply -> prepared(lane, reply));
  }

  /// The tracker here has accepted the prefixes. So a shard finds an overlap only if it has them
  /// already, from the first request on a new connection.
  private void prepared(Lane lane, WholeReply reply) {
    if (reply.isError() && !reply.startsWith("-ERR Prefix ") && !lane.isObsolete()) {
      giveUp();
    }
    reply.release();
  }

  /// Without REDIRECT, whose client is one of this member.
  private Request tracking(List<Bytes> newPrefixes) {
    TrackingOptions options = tracker.options();
    List<Bytes> words = new ArrayList<>(Request.of("CLIENT", "TRACKING", "ON").words(0, 3));
    if (options.mode() != Mode.DEFAULT) {
      words.add(Bytes.utf8(options.mode().name()));
    }
    if (options.isNoLoop()) {
      words.add(Bytes.utf8("NOLOOP"));
    }
    for (Bytes prefix : newPrefixes) {
      if (prefix.length() > 0) { // the empty one is what BCAST means by itself
        words.addAll(List.of(Bytes.utf8("PREFIX"), prefix));
      }
    }
    return Request.of(words);
  }

  /// Repeats the client's CLIENT CACHING, if it gave one, for what the lane is given next.
  void passCaching(Lane lane) {
    Mode mode = tracker.options().mode();
    if (tracker.isCachingGiven() && (mode == Mode.OPTIN || mode == Mode.OPTOUT)) {
      pending.tell(lane, mode == Mode.OPTIN ? CACHING_YES : CACHING_NO);
    }
  }

  /// A command has left, and CLIENT CACHING is used up.
  void forwarded() {
    tracker.answered(false);
  }

  @Override
  public void pushed(String push) {
    tracker.pass(Notice.keysOf(push));
  }

  /// {@inheritDoc} The invalidation of all keys leaves behind every reply that is due.
  @Override
  public void interrupted(Lane lane) {
    if (lane.isClosed()) {
      giveUp();
    } else if (!isClosed && interrupted.add(lane)) {
      tracker.pass(null);
      Request again = tracking(tracker.prefixes());
      pending.goOn(() -> pending.prepareAgain(lane, again, reply -> resumed(lane, reply)));
    }
  }

  private void resumed(Lane lane, WholeReply reply) {
    interrupted.remove(lane);
    preparedLate(lane, reply);
  }

  /// With BCAST the client may have read over other connections while nothing was tracked.
  private void preparedLate(Lane lane, WholeReply reply) {
    prepared(lane, reply);
    if (!isClosed && !lane.isObsolete() && tracker.options().mode() == Mode.BCAST) {
      tracker.pass(null);
    }
  }

  /// {@inheritDoc} Its reads are sent again without their CLIENT CACHING, so they must not be kept.
  @Override
  public void obsolete(Lane lane) {
    if (!isClosed) {
      lanes.remove(lane.target(), lane);
      pending.goOn(this::coverAllIfBroadcast);
      tracker.pass(null);
    }
  }

  private void giveUp() {
    if (!isClosed) {
      isClosed = true;
      client.dismiss();
      tracker.loseRedirect();
    }
  }

  /// The client tracks no more, or is gone.
  void close() {
    isClosed = true;
    lanes.values().forEach(Lane::close);
  }
}
