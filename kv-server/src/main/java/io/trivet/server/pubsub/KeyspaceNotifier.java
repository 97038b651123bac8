package io.trivet.server.pubsub;

import io.trivet.server.config.KeyspaceEvents;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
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
/// | `S` | `__subkeyspace@DB__:KEY` | the event, a vertical bar, the fields |
/// | `T` | `__subkeyevent@DB__:EVENT` | `LENGTH:KEY`, a vertical bar, the fields |
/// | `I` | `__subkeyspaceitem@DB__:KEY`, a line feed, `FIELD` | the event |
/// | `V` | `__subkeyspaceevent@DB__:EVENT`, a vertical bar, `KEY` | the fields |
///
/// The last four carry only hash events. Fields are written as `LENGTH:FIELD`, separated by commas.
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
    List<Publication> all = new ArrayList<>(2);
    if (now.isByKey()) {
      all.add(publication("keyspace", raised, raised.key(), event));
    }
    if (now.isByEvent()) {
      all.add(publication("keyevent", raised, event, raised.key()));
    }
    if (!raised.fields().isEmpty()) {
      addSubkeys(raised, now, all);
    }
    return all;
  }

  private void addSubkeys(Raised raised, KeyspaceEvents now, List<Publication> all) {
    Bytes event = raised.event().wireName();
    Bytes key = raised.key();
    Bytes fields = withLengths(raised.fields());
    if (now.isBySubkey('S')) {
      all.add(publication("subkeyspace", raised, key, joined(event, '|', fields)));
    }
    if (now.isBySubkey('T')) {
      Bytes message = joined(withLengths(List.of(key)), '|', fields);
      all.add(publication("subkeyevent", raised, event, message));
    }
    if (now.isBySubkey('I') && !hasLineFeed(key)) { // which would make the channel ambiguous
      for (Bytes field : raised.fields()) {
        all.add(publication("subkeyspaceitem", raised, joined(key, '\n', field), event));
      }
    }
    if (now.isBySubkey('V')) {
      all.add(publication("subkeyspaceevent", raised, joined(event, '|', key), fields));
    }
  }

  private Publication publication(String kind, Raised raised, Bytes name, Bytes message) {
    return channels.publishEvent(shard, channel(kind, raised.database(), name), message);
  }

  private static Bytes withLengths(List<Bytes> names) {
    ByteArrayOutputStream list = new ByteArrayOutputStream();
    for (Bytes name : names) {
      list.writeBytes(Bytes.utf8((list.size() == 0 ? "" : ",") + name.length() + ":").array());
      list.writeBytes(name.array());
    }
    return Bytes.of(list.toByteArray());
  }

  private static Bytes joined(Bytes first, char separator, Bytes second) {
    byte[] both = Arrays.copyOf(first.array(), first.length() + 1 + second.length());
    both[first.length()] = (byte) separator;
    System.arraycopy(second.array(), 0, both, first.length() + 1, second.length());
    return Bytes.of(both);
  }

  private static boolean hasLineFeed(Bytes key) {
    for (byte each : key.array()) {
      if (each == '\n') {
        return true;
      }
    }
    return false;
  }

  private static Bytes channel(String kind, int database, Bytes name) {
    byte[] prefix = Bytes.utf8("__" + kind + "@" + database + "__:").array();
    byte[] channel = Arrays.copyOf(prefix, prefix.length + name.length());
    System.arraycopy(name.array(), 0, channel, prefix.length, name.length());
    return Bytes.of(channel);
  }
}
