package io.trivet.raft.model;

import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A log of a few records, each an epoch and the value that tells it from every other write. The
/// sequence of a record is its place, from 1 on. Immutable.
///
/// @param code seven bits a record, the oldest lowest: four of epoch, three of value
/// @param length records in it
record ModelLog(int code, int length) {
  static final ModelLog EMPTY = new ModelLog(0, 0);

  static final int MAX_EPOCH = 15;
  static final int MAX_VALUE = 7;

  private static final int VALUE_BITS = 3;
  private static final int RECORD_BITS = 7;
  private static final int MAX_LENGTH = 4;
  private static final Map<ModelLog, Lineage> LINEAGES = new HashMap<>();

  ModelLog with(int epoch, int value) {
    if (epoch > MAX_EPOCH || value > MAX_VALUE || length == MAX_LENGTH) {
      throw new IllegalArgumentException("no room for " + epoch + ":" + value + " after " + this);
    }
    int record = (epoch << VALUE_BITS) | value;
    return new ModelLog(code | (record << (RECORD_BITS * length)), length + 1);
  }

  boolean contains(int value) {
    for (int i = 1; i <= length; i++) {
      if (valueAt(i) == value) {
        return true;
      }
    }
    return false;
  }

  /// The longest log with which both begin.
  ModelLog commonPrefix(ModelLog other) {
    int common = Math.min(length, other.length);
    while (!other.startsWith(first(common))) {
      common--;
    }
    return first(common);
  }

  ModelLog withNextOf(ModelLog longer) {
    return longer.first(length + 1);
  }

  ModelLog first(int records) {
    return new ModelLog(code & ((1 << (RECORD_BITS * records)) - 1), records);
  }

  boolean startsWith(ModelLog prefix) {
    return length >= prefix.length && first(prefix.length).equals(prefix);
  }

  /// Whether a name, epoch and sequence, means the same in both, and so does all before it (I1).
  boolean agreesWith(ModelLog other) {
    for (int i = Math.min(length, other.length); i > 0; i--) {
      if (epochAt(i) == other.epochAt(i)) {
        return first(i).equals(other.first(i));
      }
    }
    return true;
  }

  Lineage lineage() {
    return LINEAGES.computeIfAbsent(this, ModelLog::makeLineage);
  }

  private Lineage makeLineage() {
    List<EpochStart> starts = new ArrayList<>();
    for (int i = 1; i <= length; i++) {
      if (starts.isEmpty() || starts.getLast().epoch() != epochAt(i)) {
        starts.add(new EpochStart(epochAt(i), i - 1));
      }
    }
    return new Lineage(starts, length);
  }

  private int epochAt(int sequence) {
    return (code >> (RECORD_BITS * (sequence - 1) + VALUE_BITS)) & MAX_EPOCH;
  }

  private int valueAt(int sequence) {
    return (code >> (RECORD_BITS * (sequence - 1))) & MAX_VALUE;
  }

  @Override
  public String toString() {
    String[] records = new String[length];
    for (int i = 1; i <= length; i++) {
      records[i - 1] = epochAt(i) + ":" + valueAt(i);
    }
    return Arrays.toString(records);
  }
}
