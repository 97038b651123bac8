package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.config.Config;
import io.trivet.server.config.KeyspaceOptions;
import io.trivet.server.process.Machine;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.pubsub.CommittedEvents;
import io.trivet.server.pubsub.KeyspaceNotifier;
import io.trivet.server.pubsub.Subscriber;
import io.trivet.server.tracking.TrackingTable;
import io.trivet.server.view.ClusterAccess;
import io.trivet.storage.keyspace.Keyspace;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Those who tell clients what happens to a member's keys, wired to its keyspace and its options.
///
/// Threads: made and attached by one; [#endTenure] by any.
public final class KeyListeners {
  /// The part of the heap that a tracking table may take.
  private static final int TRACKING_PART = 16;

  private final @Nullable CommittedEvents committed;
  private final KeyspaceNotifier notifier;

  /// @param cluster as the member sees it; null without one
  /// @param loop on which events wait for their commit in a cluster
  public KeyListeners(
      Channels channels,
      @Nullable ClusterAccess cluster,
      Executor loop,
      CommitWatermark watermark,
      BooleanSupplier isPrimary) {
    this.committed =
        cluster == null ? null : new CommittedEvents(channels, loop, watermark, isPrimary);
    this.notifier =
        new KeyspaceNotifier(
            channels, cluster == null ? Subscriber.ALL_SHARDS : cluster.shard(), committed);
  }

  /// Listens to a keyspace as the configuration says, now and after CONFIG SET.
  public void attach(Keyspace keyspace, TrackingTable tracking, Config config) {
    tracking.attach(keyspace, Machine.heapBytes() / TRACKING_PART);
    tracking.mostKeys(config.get(KeyspaceOptions.TRACKING_TABLE_MAX_KEYS));
    config.observe(KeyspaceOptions.TRACKING_TABLE_MAX_KEYS, tracking::mostKeys);
    notifier.publish(keyspace, config.get(KeyspaceOptions.NOTIFY_KEYSPACE_EVENTS));
    config.observe(
        KeyspaceOptions.NOTIFY_KEYSPACE_EVENTS, events -> notifier.publish(keyspace, events));
  }

  /// The member is primary no more.
  public void endTenure() {
    if (committed != null) {
      committed.drop();
    }
  }
}
