package io.trivet.storage.keyspace;

import java.util.Map;
import java.util.TreeMap;

/// The part of earlier epochs in which a keyspace has seen every change. A WATCH from there stays
/// valid after a failover (ADR 0145).
///
/// @param fromSequence deletions up to here may have left no trace in memory
/// @param epochEnds the sequence at which each earlier epoch ends in this copy's WAL
public record ObservedHistory(long fromSequence, Map<Integer, Long> epochEnds) {

  static final ObservedHistory NONE = new ObservedHistory(0, Map.of());

  public ObservedHistory {
    epochEnds = Map.copyOf(epochEnds);
  }

  /// This history without the epochs before `first`.
  public ObservedHistory fromEpoch(int first) {
    return new ObservedHistory(fromSequence, new TreeMap<>(epochEnds).tailMap(first));
  }

  /// Whether the keyspace has passed through the state that an epoch's primary had at a sequence.
  public boolean includes(int epoch, long sequence) {
    Long end = epochEnds.get(epoch);
    return end != null && fromSequence <= sequence && sequence <= end;
  }
}
