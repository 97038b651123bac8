package io.trivet.server.pubsub;

import io.trivet.storage.value.Bytes;

/// Takes messages to those who listen on other nodes.
///
/// Threads: any.
public interface Relay {
  /// Never waits.
  void take(ChannelKind kind, Bytes channel, Bytes payload);

  /// The same for a keyspace event.
  void takeEvent(Bytes channel, Bytes payload);

  /// The memory of messages under way, as far as it is worth waiting for them.
  long pendingBytes();
}
