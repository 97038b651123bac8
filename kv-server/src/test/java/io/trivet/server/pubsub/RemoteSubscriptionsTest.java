package io.trivet.server.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.storage.value.Bytes;
import org.junit.jupiter.api.Test;

/// Which announced subscribers count.
final class RemoteSubscriptionsTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Bytes NEWS = Bytes.utf8("news");

  private final RemoteSubscriptions remote = new RemoteSubscriptions(10_000);

  @Test
  void channelsAndMatchingPatternsOfReachableNodesReceive() {
    RemoteSubscriptions.Table second = remote.open(N2, 1);
    second.put(ChannelKind.CHANNEL, NEWS, 1);
    second.put(ChannelKind.PATTERN, Bytes.utf8("n*"), 2);
    second.put(ChannelKind.PATTERN, Bytes.utf8("x*"), 4);
    second.put(ChannelKind.SHARD, NEWS, 8);
    remote.open(N3, 2).put(ChannelKind.CHANNEL, NEWS, 16);

    assertThat(receivers()).isEqualTo(19);
    assertThat(remote.receivers(ChannelKind.CHANNEL, NEWS, N2::equals)).isEqualTo(3);
    assertThat(remote.receivers(ChannelKind.SHARD, NEWS, _ -> true)).isEqualTo(8);
    assertThat(remote.subscribers(ChannelKind.CHANNEL, NEWS, N3::equals)).isEqualTo(16);
  }

  @Test
  void onlyTheNewestConnectionOfANodeCountsUntilItEnds() {
    RemoteSubscriptions.Table first = remote.open(N2, 1);
    first.put(ChannelKind.CHANNEL, NEWS, 1);
    RemoteSubscriptions.Table third = remote.open(N2, 3);
    third.put(ChannelKind.CHANNEL, NEWS, 3);
    remote.open(N2, 2).put(ChannelKind.CHANNEL, NEWS, 2);
    first.close();
    assertThat(receivers()).isEqualTo(3);
    third.close();
    assertThat(receivers()).isZero();
  }

  @Test
  void tableThatOverflowedIsIncompleteAndAsksForARefreshWhenThereIsRoom() {
    RemoteSubscriptions.Table table = remote.open(N2, 1);
    for (int i = 0; i < 100; i++) {
      table.put(ChannelKind.CHANNEL, Bytes.utf8("channel" + i), 1);
    }
    assertThat(remote.incomplete(_ -> true)).isEqualTo(N2);
    assertThat(table.needsRefresh()).isFalse();
    for (int i = 0; i < 60; i++) {
      table.put(ChannelKind.CHANNEL, Bytes.utf8("channel" + i), 0);
    }
    assertThat(table.needsRefresh()).isTrue();
    table.close();
    assertThat(remote.incomplete(_ -> true)).isNull();
  }

  private long receivers() {
    return remote.receivers(ChannelKind.CHANNEL, NEWS, _ -> true);
  }
}
