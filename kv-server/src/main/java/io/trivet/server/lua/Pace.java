package io.trivet.server.lua;

/// How many instructions may pass before the host is asked whether to go on.
///
/// One instruction can read or copy all of a string, and comparing two allocates nothing by which
/// it would be seen. So the longest string that the state may hold sets the pace, also one that a
/// library has kept from an earlier run.
///
/// Threads: the interpreter's. Invariants: no string that slows the pace is longer than is known
/// here.
final class Pace {
  private static final int MOST_INSTRUCTIONS = 1000;

  /// What the instructions between two polls may go through: milliseconds.
  private static final long BYTES_PER_POLL = 16 << 20;

  /// A string of up to this length leaves the pace as it is.
  static final long SHORT_BYTES = BYTES_PER_POLL / MOST_INSTRUCTIONS;

  /// A poll takes about as long as the collection of so many bytes.
  private static final int POLL_BYTES = 100;

  private final Runnable onLongerString;
  private long longestBytes = SHORT_BYTES;
  private long earlyPolls;

  /// @param onLongerString told when the instructions that were granted have become too many
  Pace(Runnable onLongerString) {
    this.onLongerString = onLongerString;
  }

  /// A string of at most `bytes` comes to be.
  void noteString(long bytes) {
    if (bytes > longestBytes) {
      longestBytes = bytes;
      onLongerString.run();
    }
  }

  /// The instructions until the next poll.
  int instructions() {
    return (int) Math.max(1, BYTES_PER_POLL / longestBytes);
  }

  /// The [steps][Run#spend] that a call of a builtin may take unseen: Lua's own functions, called
  /// back by `sort` or `gsub`, execute no instructions.
  long stepsOfCall() {
    return longestBytes * Run.STEPS_PER_POLL / BYTES_PER_POLL;
  }

  /// The instructions have passed.
  void notePoll() {
    if (longestBytes > SHORT_BYTES) {
      earlyPolls++;
    }
  }

  /// Whether early polls have cost as much as it would to see if the long strings are garbage.
  boolean isWorthCollecting(long usedBytes) {
    return earlyPolls * POLL_BYTES > usedBytes;
  }

  /// Between two runs no string was found to be longer than `bytes`.
  void reset(long bytes) {
    longestBytes = Math.max(SHORT_BYTES, bytes);
    earlyPolls = 0;
  }
}
