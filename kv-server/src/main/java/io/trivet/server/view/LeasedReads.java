package io.trivet.server.view;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// Decides whether a standby may answer a read in the primary's place (I39, ADR 0183).
///
/// Threads: any.
public interface LeasedReads {
  /// Notes that a client wants such a read; returns whether it is worth trying.
  boolean request();

  /// Whether the keys have their current, committed values here. The caller holds their slots.
  ///
  /// @param observedSequence what the reply depends on
  boolean permits(List<Bytes> keys, long observedSequence);

  /// Notes that a client has used keys, for the primary's LRU and LFU clocks.
  void used(int database, List<Bytes> keys);

  /// How often [#request] was called.
  long requested();

  /// How often [#permits] has agreed.
  long permitted();
}
