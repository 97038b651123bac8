package io.trivet.it.nemesis;

import java.util.List;

/// One fault as it is planned, before it is known who is the primary.
///
/// @param hitsPrimary whether the victim is the member that acknowledged the last write; else it is
///   chosen among the others by `other`
/// @param other any number from 0 on
/// @param holdMs how long it lasts
/// @param calmMs until the next
record Fault(FaultKind kind, boolean hitsPrimary, int other, long holdMs, long calmMs) {

  /// The number of its victim.
  ///
  /// @param members the numbers of those that it may hit
  int victim(int primary, List<Integer> members) {
    int first = Math.max(0, members.indexOf(primary));
    int count = members.size();
    return members.get(
        hitsPrimary || count == 1 ? first : (first + 1 + other % (count - 1)) % count);
  }
}
