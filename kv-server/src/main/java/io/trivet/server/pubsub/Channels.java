package io.trivet.server.pubsub;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.storage.value.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who listens to which channel: the registry of all subscriptions of a node.
///
/// A subscription that began before a publication did gets the message; one that began meanwhile
/// may. Bounded by the limit on each client's [Subscriptions#heapBytes].
///
/// Threads: any. Invariants: a name that nobody listens to is not kept.
public final class Channels {

  /// Those who listen by one pattern.
  private record Matching(GlobPattern pattern, Set<Subscriber> subscribers) {}

  private static final Logger LOG = LoggerFactory.getLogger(Channels.class);

  /// How the channels of keyspace events begin.
  private static final List<String> EVENTS = List.of("__key", "__subkey");

  /// More than publishers can bring about, who wait earlier.
  private static final long FLOOD_BYTES = 16 << 20;

  private final ConcurrentHashMap<Bytes, Set<Subscriber>> channels = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Bytes, Set<Subscriber>> shardChannels = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Bytes, Matching> patterns = new ConcurrentHashMap<>();
  private final Transit transit = new Transit();
  private final RemoteSubscriptions remote =
      new RemoteSubscriptions(Runtime.getRuntime().maxMemory() / 8);
  private volatile @Nullable Relay relay;
  private volatile @Nullable SubscriptionListener listener;

  /// From now on messages are taken to other nodes too.
  public void relayTo(Relay others) {
    relay = others;
  }

  /// From now on other nodes learn of this node's subscriptions.
  public void announceTo(SubscriptionListener others) {
    listener = others;
  }

  /// Runs an action on any thread once the other nodes know of all earlier subscriptions.
  public void whenAnnounced(Runnable action) {
    SubscriptionListener others = listener;
    if (others == null) {
      action.run();
    } else {
      others.whenAnnounced(action);
    }
  }

  /// The subscriptions on other nodes.
  public RemoteSubscriptions remote() {
    return remote;
  }

  /// The memory of the messages under way that the next one would stand behind.
  ///
  /// @param isForOthers whether it goes to other nodes too
  public long pendingBytes(boolean isForOthers) {
    Relay others = relay;
    return transit.bytes() + (isForOthers && others != null ? others.pendingBytes() : 0);
  }

  /// Whether so much is under way that writers should wait, since their events would add to it.
  public boolean isFlooded() {
    return pendingBytes(true) > FLOOD_BYTES;
  }

  /// Begins a subscription.
  public void add(ChannelKind kind, Bytes name, Subscriber subscriber) {
    if (kind == ChannelKind.PATTERN) {
      patterns.compute(name, (_, now) -> with(now, name, subscriber));
    } else {
      registry(kind).compute(name, (_, now) -> with(now, subscriber));
    }
    announce(kind, name);
  }

  /// Ends a subscription.
  public void remove(ChannelKind kind, Bytes name, Subscriber subscriber) {
    if (kind == ChannelKind.PATTERN) {
      patterns.computeIfPresent(
          name, (_, now) -> without(now.subscribers(), subscriber) == null ? null : now);
    } else {
      registry(kind).computeIfPresent(name, (_, now) -> without(now, subscriber));
    }
    announce(kind, name);
  }

  private void announce(ChannelKind kind, Bytes name) {
    SubscriptionListener others = listener;
    if (others != null) {
      others.changed(kind, name);
    }
  }

  /// Finds who listens to a channel now, by its name or by a pattern, and makes their messages.
  public Publication publish(Bytes channel, Bytes payload) {
    Set<Subscriber> subscribers = channels.get(channel);
    Relay others = relay;
    if (subscribers == null && patterns.isEmpty() && others == null) {
      return Publication.TO_NOBODY;
    }
    Publication publication = new Publication(transit, ChannelKind.CHANNEL, channel, payload);
    if (others != null) {
      publication.relay(() -> others.take(ChannelKind.CHANNEL, channel, payload));
    }
    if (subscribers != null) {
      publication.add(subscribers);
    }
    patterns.forEach((name, matching) -> {
      if (matching.pattern().matches(channel)) {
        publication.add(matching.subscribers(), name);
      }
    });
    return publication;
  }

  /// The same for a keyspace event of one of this node's shards.
  Publication publishEvent(int shard, Bytes channel, Bytes payload) {
    Publication publication = publish(channel, payload);
    Relay others = relay;
    if (others != null && publication.isWanted()) {
      publication.relay(() -> others.takeEvent(channel, payload));
    }
    if (publication.count() > 0) {
      publication.keepTo(shard);
    }
    return publication;
  }

  /// Sends a keyspace event that is committed on another node to those who hear all shards.
  public void passEventOn(Bytes channel, Bytes payload) {
    Publication publication = publishEvent(Subscriber.ALL_SHARDS, channel, payload);
    if (publication.count() > 0) {
      publication.keep();
      publication.post(0);
    }
  }

  /// Keyspace events of a shard are lost: closes all on this node who may have listened for them.
  void loseEvents(int shard) {
    LOG.warn(
        "too many keyspace events at once; events were dropped and their subscribers"
            + " disconnected");
    for (ChannelKind kind : List.of(ChannelKind.CHANNEL, ChannelKind.PATTERN)) {
      names(kind).stream()
          .filter(name -> mayNameEvents(kind, name.toString()))
          .flatMap(name -> subscribers(kind, name).stream())
          .filter(subscriber -> Publication.hears(subscriber, shard))
          .forEach(Subscriber::lose);
    }
  }

  /// Of a pattern only what stands before its first special character is looked at.
  private static boolean mayNameEvents(ChannelKind kind, String name) {
    String literal = name.split("[*?\\[\\\\]", 2)[0];
    return EVENTS.stream()
        .anyMatch(prefix ->
            name.startsWith(prefix) || (kind == ChannelKind.PATTERN && prefix.startsWith(literal)));
  }

  Transit transit() {
    return transit;
  }

  /// Finds who listens to a channel of a shard now, and makes their messages.
  public Publication publishToShard(Bytes channel, Bytes payload) {
    Set<Subscriber> subscribers = shardChannels.get(channel);
    Relay others = relay;
    if (subscribers == null && others == null) {
      return Publication.TO_NOBODY;
    }
    Publication publication = new Publication(transit, ChannelKind.SHARD, channel, payload);
    if (others != null) {
      publication.relay(() -> others.take(ChannelKind.SHARD, channel, payload));
    }
    if (subscribers != null) {
      publication.add(subscribers);
    }
    return publication;
  }

  /// The names that somebody listens to, in no order; patterns in the case of
  /// [ChannelKind#PATTERN].
  public Collection<Bytes> names(ChannelKind kind) {
    return kind == ChannelKind.PATTERN ? patterns.keySet() : registry(kind).keySet();
  }

  /// Who listens to a name, in no order. It changes as they come and go.
  public Collection<Subscriber> subscribers(ChannelKind kind, Bytes name) {
    if (kind == ChannelKind.PATTERN) {
      Matching matching = patterns.get(name);
      return matching == null ? Set.of() : matching.subscribers();
    }
    return registry(kind).getOrDefault(name, Set.of());
  }

  /// How many names somebody listens to.
  public int count(ChannelKind kind) {
    return kind == ChannelKind.PATTERN ? patterns.size() : registry(kind).size();
  }

  private ConcurrentHashMap<Bytes, Set<Subscriber>> registry(ChannelKind kind) {
    return kind == ChannelKind.SHARD ? shardChannels : channels;
  }

  private static Matching with(@Nullable Matching now, Bytes name, Subscriber subscriber) {
    Set<Subscriber> all = with(now == null ? null : now.subscribers(), subscriber);
    return now == null ? new Matching(GlobPattern.of(name), all) : now;
  }

  private static Set<Subscriber> with(@Nullable Set<Subscriber> now, Subscriber subscriber) {
    Set<Subscriber> all = now == null ? ConcurrentHashMap.newKeySet(1) : now;
    all.add(subscriber);
    return all;
  }

  private static @Nullable Set<Subscriber> without(Set<Subscriber> now, Subscriber subscriber) {
    now.remove(subscriber);
    return now.isEmpty() ? null : now;
  }
}
