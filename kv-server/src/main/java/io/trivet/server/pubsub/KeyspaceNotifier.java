package io.trivet.server.pubsub;

import io.trivet.server.config.KeyspaceEvents;
import io.trivet.storage.keyspace.KeyEventListener;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Publishes the events of one member's keys, as `notify-keyspace-events` says:
///
/// | letter | channel | message |
/// |---|---|---|
/// | `K` | `__keyspace@DB__:KEY` | the event |
/// | `E` | `__keyevent@DB__:EVENT` | the key |
///
/// Who listens is decided as the transaction ends. Without a cluster they are clients of this
/// member, whose outboxes hold the messages until the commit; in a cluster [CommittedEvents] does.
///
/// Threads: any, under the slot locks of the keys.
public final class KeyspaceNotifier implements KeyEventListener {

  /// One transaction's messages may take so much; a pattern multiplies what its events take.
  private static final long MOST_BYTES = 64 << 20;

  private final Channels channels;
  private final int shard;
  private final @Nullable CommittedEvents committed;
  private volatile KeyspaceEvents wanted = new KeyspaceEvents("");

  /// Without a cluster `shard` is [Subscriber#ALL_SHARDS], and `committed` is null.
  public KeyspaceNotifier(Channels channels, int shard, @Nullable CommittedEvents committed) {
    this.channels = channels;
    this.shard = shard;
    this.committed = committed;
  }

  /// Publishes these events of a keyspace from now on.
  public void publish(Keyspace keyspace, KeyspaceEvents events) {
    wanted = events;
    keyspace.raiseEvents(events.classes(), this);
  }

  @Override
  public void raised(List<Raised> events, long sequence) {
    List<Publication> publications = new ArrayList<>();
    long bytes = 0;
    for (Raised raised : events) {
      for (Publication publication : publicationsOf(raised)) {
        if (publication.isWanted()) {
          publications.add(publication);
          bytes += publication.heapBytes();
        }
      }
      if (bytes > MOST_BYTES) {
        lost();
        return;
      }
    }
    if (committed == null) {
      publications.forEach(publication -> publication.post(sequence));
    } else if (!publications.isEmpty() && !committed.hold(publications, bytes, sequence)) {
      lost();
    }
  }

  @Override
  public void lost() {
    channels.loseEvents(shard);
  }

  private List<Publication> publicationsOf(Raised raised) {
    KeyspaceEvents now = wanted;
    Bytes event = raised.event().wireName();
    List<Publication> both = new ArrayList<>(2);
    if (now.isByKey()) {
      Bytes channel = channel("keyspace", raised.database(), raised.key());
      both.add(channels.publishEvent(shard, channel, event));
    }
    if (now.isByEvent()) {
      Bytes channel = channel("keyevent", raised.database(), event);
      both.add(channels.publishEvent(shard, channel, raised.key()));
    }
    return both;
  }

  private static Bytes channel(String kind, int database, Bytes name) {
    byte[] prefix = Bytes.utf8("__" + kind + "@" + database + "__:").array();
    byte[] channel = Arrays.copyOf(prefix, prefix.length + name.length());
    System.arraycopy(name.array(), 0, channel, prefix.length, name.length());
    return Bytes.of(channel);
  }
}
