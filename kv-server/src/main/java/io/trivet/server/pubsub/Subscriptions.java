package io.trivet.server.pubsub;

import io.trivet.raft.NodeId;
import io.trivet.server.bytes.GlobPattern;
import io.trivet.storage.value.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What one client listens to.
///
/// Threads: changed and asked by the client's loop; the counts may be read by any.
public final class Subscriptions {
  /// What a subscription takes of the heap besides its name, here and in [Channels], about.
  private static final int SUBSCRIPTION_BYTES = 280;

  private static final int SMALL_COUNT = 64;

  private final Channels channels;
  private final Subscriber subscriber;
  private final Runnable whenAnyChanges;
  private Set<Bytes> byName = new LinkedHashSet<>(0);
  private Set<Bytes> byPattern = new LinkedHashSet<>(0);
  private Set<Bytes> byShard = new LinkedHashSet<>(0);
  private volatile long heapBytes;

  /// The most subscriptions since the sets were made: a hash table never shrinks by itself.
  private int peakCount;

  private volatile int names;
  private volatile int patterns;
  private volatile int shardNames;
  private RemoteSubscriptions.@Nullable Table announced;

  /// No subscriptions of `subscriber` yet.
  ///
  /// @param whenAnyChanges runs after each change of [#isAny]
  public Subscriptions(Channels channels, Subscriber subscriber, Runnable whenAnyChanges) {
    this.whenAnyChanges = whenAnyChanges;
    this.channels = channels;
    this.subscriber = subscriber;
  }

  /// What they take of the heap, about.
  public long heapBytes() {
    return heapBytes;
  }

  /// By how much [#heapBytes] grows at most if these subscriptions begin.
  public long heapBytesOfNew(ChannelKind kind, List<Bytes> wanted) {
    return wanted.stream()
        .filter(name -> !set(kind).contains(name))
        .mapToLong(name -> heapBytesOf(kind, name))
        .sum();
  }

  /// The name may be there twice, since the registry keeps the copy of its first subscriber.
  private static long heapBytesOf(ChannelKind kind, Bytes name) {
    long compiledBytes = kind == ChannelKind.PATTERN ? GlobPattern.heapBytes(name) : 0;
    return SUBSCRIPTION_BYTES + 2L * name.length() + compiledBytes;
  }

  /// Listens to a name from now on.
  public void begin(ChannelKind kind, Bytes name) {
    if (set(kind).add(name)) {
      channels.add(kind, name, subscriber);
      count(heapBytesOf(kind, name));
    }
  }

  /// Listens to a name no more.
  public void end(ChannelKind kind, Bytes name) {
    if (set(kind).remove(name)) {
      channels.remove(kind, name, subscriber);
      count(-heapBytesOf(kind, name));
    }
  }

  /// Listens to nothing any more.
  public void endAll() {
    for (ChannelKind kind : ChannelKind.values()) {
      all(kind).forEach(name -> end(kind, name));
    }
    if (announced != null) {
      announced.close();
      announced = null;
    }
  }

  /// The subscriptions that the client, which is another node, announces for its own clients.
  ///
  /// @param connection the client's id
  public RemoteSubscriptions.Table announcedBy(NodeId node, long connection) {
    if (announced == null) {
      announced = channels.remote().open(node, connection);
    }
    return announced;
  }

  /// Whether a message still has its subscription.
  public boolean covers(Message message) {
    return set(message.kind()).contains(message.name());
  }

  /// The names listened to, in the order in which that began.
  public List<Bytes> all(ChannelKind kind) {
    return List.copyOf(set(kind));
  }

  /// How many names of a kind are listened to.
  public int count(ChannelKind kind) {
    return switch (kind) {
      case CHANNEL -> names;
      case PATTERN -> patterns;
      case SHARD -> shardNames;
    };
  }

  /// The number that the notes of beginning and end tell: channels and patterns together, channels
  /// of shards by themselves.
  public int told(ChannelKind kind) {
    return kind == ChannelKind.SHARD ? shardNames : names + patterns;
  }

  /// Whether anything is listened to.
  public boolean isAny() {
    return names + patterns + shardNames > 0;
  }

  private void count(long moreBytes) {
    boolean wasAny = isAny();
    long bytes = heapBytes + moreBytes;
    heapBytes = bytes;
    names = byName.size();
    patterns = byPattern.size();
    shardNames = byShard.size();
    if (isAny() != wasAny) {
      whenAnyChanges.run();
    }
    int total = names + patterns + shardNames;
    peakCount = Math.max(peakCount, total);
    if (peakCount > SMALL_COUNT + 8 * total) {
      byName = new LinkedHashSet<>(byName);
      byPattern = new LinkedHashSet<>(byPattern);
      byShard = new LinkedHashSet<>(byShard);
      peakCount = total;
    }
  }

  private Set<Bytes> set(ChannelKind kind) {
    return switch (kind) {
      case CHANNEL -> byName;
      case PATTERN -> byPattern;
      case SHARD -> byShard;
    };
  }
}
