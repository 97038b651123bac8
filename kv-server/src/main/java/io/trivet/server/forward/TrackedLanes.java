package io.trivet.server.forward;

import io.trivet.server.dispatch.Client;
import io.trivet.server.resp.Request;
import io.trivet.server.tracking.Notice;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.tracking.TrackingOptions;
import io.trivet.server.tracking.TrackingOptions.Mode;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The lanes of a client that tracks keys: a private one to each shard that it uses, this member's
/// too. The primary tracks for that connection as for any client, and what it pushes is passed on
/// (ADR 0026).
///
/// Nothing is mended. When an invalidation may have been lost the client is told to empty its
/// cache, and is closed.
///
/// Threads: the client's event loop.
final class TrackedLanes implements Lane.Owner {
  private static final Request CACHING_YES = Request.of("CLIENT", "CACHING", "YES");
  private static final Request CACHING_NO = Request.of("CLIENT", "CACHING", "NO");

  private final Client client;
  private final LaneLoop loop;
  private final PendingRequests pending;
  private final Tracker tracker;
  private final Map<Integer, Lane> lanes = new HashMap<>();

  /// Those that the shards know of, and would refuse a second time.
  private Set<Bytes> prefixes = Set.of();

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
    lanes.values().forEach(lane -> pending.prepare(lane, tracking(added), this::lost));
    if (tracker.options().mode() == Mode.BCAST) {
      loop.cluster()
          .facts()
          .shards()
          .forEach(shard -> lanes.computeIfAbsent(shard.number(), this::open));
    }
  }

  /// The lane to a shard, whose replies are in the protocol that the client speaks now.
  Lane lane(int shard) {
    Lane lane = lanes.computeIfAbsent(shard, this::open);
    int protocol = client.session().protocol();
    if (lane.protocol() != protocol) {
      lane.protocol(protocol);
      pending.prepare(lane, Request.of("HELLO", Integer.toString(protocol)), this::lost);
    }
    return lane;
  }

  private Lane open(int shard) {
    Lane lane = new Lane(loop, new Target.Primary(shard), client.session().protocol(), this);
    pending.prepare(lane, tracking(tracker.prefixes()), this::lost);
    return lane;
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

  @Override
  public void lost() {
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
