package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.LongConsumer;

/// The shard's WAL and its stored [TransactionRecord]s, during one epoch.
///
/// A callback runs within its call or later. It may never run if the epoch ends.
///
/// Threads: calls and callbacks are on the shard's thread.
public interface ShardLog {

  /// The stored records, as [RecordCodec] encodes them. Called once, at the start of the epoch.
  List<Bytes> records();

  /// Appends one frame, also if it is empty, and applies it to the keyspace. This may wait, for
  /// example for a backup or a cold key, and frames may overtake each other meanwhile. It is never
  /// refused (T10).
  ///
  /// @param appended gets the sequence at the end of the frame
  void append(TransactionFrame frame, LongConsumer appended);

  /// Has every in-sync copy fsync the WAL up to a sequence, whatever `write-policy` and
  /// `appendfsync` say, and then runs the action (T12).
  void whenDurable(long sequence, Runnable action);

  /// Runs the action when a reply that is computed now and depends on the sequence may be sent: the
  /// sequence is committed, and this member is still the only primary (I21 to I23).
  void whenConfirmed(long sequence, Runnable action);
}
