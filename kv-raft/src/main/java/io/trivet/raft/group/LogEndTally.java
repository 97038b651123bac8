package io.trivet.raft.group;

/// Confirms a member's applied state from the ends of the voters' Raft logs (I22, ADR 0141).
///
/// A committed entry is stored by a majority, which never truncates it. So if the logs of a
/// majority end at or before the applied index, nothing newer was committed before they were asked.
///
/// @param appliedIndex of the asking member
/// @param missing how many more voters must confirm
public record LogEndTally(long appliedIndex, int missing) {
  /// The answer of a node that does not run the voter that was asked for.
  public static final long UNKNOWN = Long.MAX_VALUE;

  /// Begins a count.
  ///
  /// @param voters in the membership at `appliedIndex`, which must not be a joint one
  public static LogEndTally of(long appliedIndex, int voters) {
    return new LogEndTally(appliedIndex, voters / 2 + 1);
  }

  /// Whether a log with this last index, committed or not, holds nothing newer.
  public boolean accepts(long lastIndex) {
    return lastIndex <= appliedIndex;
  }

  /// Counts one voter's last index, which was read after the count began.
  public LogEndTally with(long lastIndex) {
    return accepts(lastIndex) ? new LogEndTally(appliedIndex, missing - 1) : this;
  }

  /// Whether a majority has confirmed.
  public boolean isConfirmed() {
    return missing <= 0;
  }
}
