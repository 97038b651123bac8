package io.trivet.server.pubsub;

import io.trivet.storage.value.Bytes;

/// Tells the other nodes of a cluster how many subscribers this node has.
///
/// Threads: any. No method waits.
public interface SubscriptionListener {
  /// The number of subscribers of a channel or pattern has changed.
  void changed(ChannelKind kind, Bytes name);

  /// Runs an action on any thread once the nodes that answer know of all earlier changes.
  void whenAnnounced(Runnable action);
}
