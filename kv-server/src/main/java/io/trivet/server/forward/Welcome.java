package io.trivet.server.forward;

import io.trivet.raft.agent.AgentTimes;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.PrimaryEpoch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A primary's answer to the [Greeting] of a multiplexed connection, as the sender understands it
/// (ADR 0100).
///
/// ```
/// +<epoch> <inheritedAgeNs>            decimal; see PrimaryEpoch
/// ```
///
/// Between versions: never change, never reuse.
///
/// @param epoch the only one in which the connection can change data; 0 if the answer names none
/// @param inheritedByNs by this time of the sender's clock, all frames of earlier epochs had
///   reached the primary
public record Welcome(int epoch, long inheritedByNs) {
  /// Stands for any other answer, and for a connection that got none.
  static final Welcome NONE = new Welcome(0, 0);

  private static final Pattern LINE = Pattern.compile("(\\d{1,9}) (\\d{1,18})\r\n");

  /// The answer of a primary.
  public static Reply reply(PrimaryEpoch primary) {
    return Reply.simple(primary.epoch() + " " + primary.inheritedAgeNs());
  }

  /// Reads an answer. Both clocks may drift as much as leases allow.
  ///
  /// @param line without its type byte
  /// @param nowNs after the answer has arrived
  static Welcome parse(String line, long nowNs) {
    Matcher fields = LINE.matcher(line);
    if (!fields.matches()) {
      return NONE;
    }
    long leastAgeNs =
        Long.parseLong(fields.group(2)) / 100 * (100 - 2 * AgentTimes.DEFAULT.driftPercent());
    return new Welcome(Integer.parseInt(fields.group(1)), nowNs - leastAgeNs);
  }

  /// Whether requests that were sent at this time, on an earlier connection, have changed nothing
  /// and never will.
  boolean rulesOut(Welcome earlier, long sentNs) {
    return earlier.epoch > 0 && epoch > earlier.epoch && sentNs - inheritedByNs > 0;
  }
}
