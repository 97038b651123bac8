package io.trivet.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.pubsub.SubscriptionListener;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterFacts;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tells every other node how many subscribers each channel and pattern has here, by PUBSUB
/// SUBSCRIBERS (ADR 0090).
///
/// A node gets all counts on a new connection, and then the present count of each name that has
/// changed, one batch at a time. It forgets them when the connection ends.
///
/// Threads: any reports a change; everything else runs on one event loop. Bounded: a node that
/// falls too far behind starts over (I36).
final class SubscriptionRelay implements SubscriptionListener {
  /// How long a subscriber waits for a node that does not confirm.
  private static final int CONFIRM_MS = 500;

  /// At most between two attempts to connect.
  private static final int RETRY_MS = 250;

  private static final int BATCH_NAMES = 256;
  private static final int BATCH_BYTES = 1 << 16;

  /// Unsent names that are kept beyond those which have subscribers.
  private static final int MAX_BACKLOG = 100_000;

  private record Name(ChannelKind kind, Bytes name) {}

  /// @param position how many names the node must have confirmed
  private record Waiter(long position, CompletableFuture<Boolean> done) {}

  private final LaneLoop loop;
  private final Channels channels;
  private final Map<NodeId, Feed> feeds = new HashMap<>();
  private boolean isWatching;

  @GuardedBy("this")
  private Set<Name> changed = new LinkedHashSet<>();

  SubscriptionRelay(LaneLoop loop, Channels channels) {
    this.loop = loop;
    this.channels = channels;
  }

  @Override
  public void changed(ChannelKind kind, Bytes name) {
    boolean isFirst;
    synchronized (this) {
      isFirst = changed.isEmpty();
      changed.add(new Name(kind, name));
    }
    if (isFirst) {
      loop.execute(this::announce);
    }
  }

  @Override
  public void whenAnnounced(Runnable action) {
    loop.execute(() -> {
      announce();
      CompletableFuture<?> all =
          CompletableFuture.allOf(
              feeds.values().stream().map(Feed::confirmation).toArray(CompletableFuture[]::new));
      var _ = all.thenRun(action);
      if (!all.isDone()) {
        loop.schedule(() -> all.complete(null), loop.extended(CONFIRM_MS));
      }
    });
  }

  private synchronized Set<Name> takeChanged() {
    Set<Name> taken = changed;
    changed = new LinkedHashSet<>();
    return taken;
  }

  private void announce() {
    Set<Name> names = takeChanged();
    List.copyOf(feeds.values()).forEach(feed -> feed.add(names));
    if (nameCount() == 0) {
      return;
    }
    ClusterFacts facts = loop.cluster().facts();
    if (facts.hasClusterWideCommands()) {
      for (NodeId node : facts.otherNodes(loop.cluster().self())) {
        if (facts.isHeard(node) && !feeds.containsKey(node)) {
          connect(node);
        }
      }
    }
    if (!isWatching) {
      isWatching = true;
      loop.cluster().await(facts, RETRY_MS, loop.executor(), this::watch);
    }
  }

  private void watch() {
    isWatching = false;
    announce();
  }

  private long nameCount() {
    return Arrays.stream(ChannelKind.values()).mapToLong(channels::count).sum();
  }

  private void connect(NodeId node) {
    Set<Name> all = new LinkedHashSet<>();
    for (ChannelKind kind : ChannelKind.values()) {
      channels.names(kind).forEach(name -> all.add(new Name(kind, name)));
    }
    Feed feed = new Feed(node);
    feeds.put(node, feed);
    feed.add(all);
  }

  /// What one node is told over one connection.
  private final class Feed {
    private final NodeStream stream;
    private final SequencedSet<Name> unsent = new LinkedHashSet<>();
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long queued;
    private long sent;
    private boolean isAsking;
    private long askedNs;

    Feed(NodeId node) {
      stream = new NodeStream(loop, node, _ -> {}, () -> ended(node));
    }

    void add(Set<Name> names) {
      names.forEach(name -> queued += unsent.add(name) ? 1 : 0);
      if (unsent.size() > nameCount() + MAX_BACKLOG) {
        stream.close();
      } else {
        send();
      }
    }

    /// Completes when the node has confirmed all that was added; at once if it has stalled.
    CompletableFuture<Boolean> confirmation() {
      if (!isAsking
          || loop.nowNs() - askedNs > TimeUnit.MILLISECONDS.toNanos(loop.extended(CONFIRM_MS))) {
        return CompletableFuture.completedFuture(true);
      }
      waiters.add(new Waiter(queued, new CompletableFuture<>()));
      return waiters.getLast().done();
    }

    private void send() {
      if (isAsking || unsent.isEmpty()) {
        return;
      }
      List<Bytes> words = new ArrayList<>();
      words.add(Bytes.utf8("PUBSUB"));
      words.add(Bytes.utf8("SUBSCRIBERS"));
      words.add(Bytes.utf8(loop.cluster().self().text()));
      long bytes = 0;
      for (int i = 0; i < BATCH_NAMES && bytes < BATCH_BYTES && !unsent.isEmpty(); i++) {
        Name next = unsent.removeFirst();
        int count = channels.subscribers(next.kind(), next.name()).size();
        words.add(Bytes.utf8(next.kind().began()));
        words.add(next.name());
        words.add(Bytes.utf8(Integer.toString(count)));
        bytes += next.name().length();
      }
      sent = queued - unsent.size();
      isAsking = true;
      askedNs = loop.nowNs();
      stream.ask(Request.of(words), ":1", this::answered);
    }

    private void answered() {
      isAsking = false;
      while (!waiters.isEmpty() && waiters.getFirst().position() <= sent) {
        waiters.removeFirst().done().complete(true);
      }
      send();
    }

    private void ended(NodeId node) {
      feeds.remove(node);
      waiters.forEach(waiter -> waiter.done().complete(true));
    }
  }
}
