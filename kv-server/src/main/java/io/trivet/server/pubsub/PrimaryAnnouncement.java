package io.trivet.server.pubsub;

import io.trivet.raft.NodeAddress;
import io.trivet.storage.value.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the clients of this node who listen for it that the group has another primary, or the
/// primary other standbys, in the words of Redis Sentinel:
///
/// | channel | when | message |
/// |---|---|---|
/// | `+switch-master` | another primary | `GROUP OLDHOST OLDPORT NEWHOST NEWPORT` |
/// | `+slave` | after that, of the one before | `slave HOST:PORT HOST PORT @ GROUP PRIMARYHOST PRIMARYPORT` |
/// | `+sdown`, `-sdown` | a standby is in sync no more, or again | the same |
///
/// node-redis hears all of them but the first, and asks where the primary is when it does.
///
/// Threads: any, one at a time, so that messages come in the order of the epochs.
public final class PrimaryAnnouncement {
  private static final Bytes SWITCH = Bytes.utf8("+switch-master");
  private static final Bytes STANDBY = Bytes.utf8("+slave");
  private static final Bytes DOWN = Bytes.utf8("+sdown");
  private static final Bytes UP = Bytes.utf8("-sdown");
  private static final Set<Bytes> ALL = Set.of(SWITCH, STANDBY, DOWN, UP);

  private final Channels channels;
  private final String groupId;

  /// Whether a message is on such a channel. Clients may hear it that are not authenticated.
  public static boolean isOne(Message message) {
    return ALL.contains(message.channel());
  }

  /// Announcements of one group.
  public PrimaryAnnouncement(Channels channels, String groupId) {
    this.channels = channels;
    this.groupId = groupId;
  }

  /// The primary changed. A first primary, and one that follows itself, is no news to clients.
  ///
  /// @param before where clients reached the primary before; null if there was none
  /// @param after where they reach the new one
  public void changed(@Nullable NodeAddress before, NodeAddress after) {
    if (before == null || before.equals(after)) {
      return;
    }
    publish(SWITCH, groupId + " " + words(before) + " " + words(after));
    publish(STANDBY, ofStandby(before, after));
  }

  /// A standby has come to be in sync, or is so no more.
  public void standbyChanged(NodeAddress standby, NodeAddress primary, boolean isInSync) {
    publish(isInSync ? UP : DOWN, ofStandby(standby, primary));
  }

  private String ofStandby(NodeAddress standby, NodeAddress primary) {
    return "slave %s %s @ %s %s".formatted(standby, words(standby), groupId, words(primary));
  }

  private static String words(NodeAddress address) {
    return address.host() + " " + address.port();
  }

  private void publish(Bytes channel, String text) {
    channels.publish(channel, Bytes.utf8(text)).deliver(Runnable::run, 0);
  }
}
