package io.trivet.server.crossshard.protocol;

/// Carries messages to the primaries of other shards.
///
/// A message may be lost, delayed, reordered or delivered to a former primary. It must never be
/// delivered twice, so nothing is resent after a reconnect (T9).
///
/// Threads: the shard's. No method blocks.
public interface Transport {

  /// The newest known ranges that cover all slots. They may be out of date.
  ShardRanges ranges();

  /// Sends to the member that this node takes for the shard's primary. If there is none, or the
  /// connection fails, the transport should call [ShardTransactions#unreachable].
  void send(int shard, TransactionMessage message);

  /// See [Connection#isTransferring]; of the connection that [#send] uses.
  boolean isTransferring(int shard);

  /// What the round trip between shards adds to a timeout.
  default int allowanceMs() {
    return 0;
  }

  /// Whether large requests may keep a live shard, also this one, from answering for seconds.
  default boolean expectsPauses() {
    return false;
  }

  /// The connection on which a message has arrived.
  interface Connection {
    /// Sends to the member at the other end, or does nothing if the connection is closed.
    void reply(TransactionMessage message);

    /// Whether a large message is making progress in either direction. Heartbeats may be queued
    /// behind it, so this does not count as silence.
    boolean isTransferring();
  }
}
