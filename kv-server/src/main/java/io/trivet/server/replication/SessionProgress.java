package io.trivet.server.replication;

import io.trivet.raft.Member;
import org.jspecify.annotations.Nullable;

/// How one standby's session stands, for people.
///
/// @param member the standby
/// @param address of the other end
/// @param session its number
/// @param state what is going on
/// @param sentSequence given to the socket
/// @param writtenSequence acknowledged as written; likewise the next two
/// @param backlog what it has written and not applied
/// @param lagBytes of the primary's log that the standby has not written
/// @param lagMs since the standby had written all there was; 0 if it has now
/// @param ackAgeMs since the last acknowledgement
/// @param status as the standby last reported it
/// @param transfer null unless the state is [State#IMAGE]
public record SessionProgress(
    Member member,
    String address,
    long session,
    State state,
    long sentSequence,
    long writtenSequence,
    long durableSequence,
    long appliedSequence,
    Backlog backlog,
    long lagBytes,
    long lagMs,
    long ackAgeMs,
    CopyStatus status,
    @Nullable TransferProgress transfer) {
  /// Whether the standby receives the log into its WAL.
  public boolean follows() {
    return state == State.CATCH_UP || state == State.ONLINE;
  }

  /// How long a promotion of the standby would wait for its applier.
  public enum Backlog {
    /// Less than about a second.
    SMALL,
    /// Longer, but the standby may be catching up.
    LARGE,
    /// Longer, and the standby has stopped gaining on the primary.
    PERSISTENT;

    /// Fewer unapplied bytes never count as a backlog.
    public static final int NEGLIGIBLE_BYTES = 32 << 10;
  }

  /// What a session is about.
  public enum State {
    /// The standby finds out from where it follows.
    JOINING,
    /// It gets an image.
    IMAGE,
    /// It gets frames from the disk.
    CATCH_UP,
    /// It gets frames from memory, as they are written.
    ONLINE
  }
}
