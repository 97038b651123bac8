package io.trivet.server.view;

import io.trivet.raft.NodeAddress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What a node may answer, by its role in the group at this moment. Commands that touch no keys are
/// always answered.
///
/// Threads: any; immutable.
public sealed interface ServingState {
  /// Reads and writes: a single node, or the primary that holds its lease and has copies enough.
  ServingState SERVING = new Serving();

  /// The primary of a group without a cluster that no majority has answered for longer than a
  /// failover takes.
  ServingState CUT_OFF = new Unsettled(true);

  /// Everything is served. There is one, [#SERVING].
  record Serving() implements ServingState {}

  /// The primary has fewer copies in sync than `min-in-sync`: reads only.
  record TooFewCopies() implements ServingState {}

  /// A standby.
  ///
  /// @param primary where clients reach the primary that serves now; null if there is none
  /// @param stalenessMs how old the answers of this node may be, asked at each read; [#NO_STATE]
  ///   while they would be none
  record Standby(@Nullable NodeAddress primary, LongSupplier stalenessMs) implements ServingState {
    /// The data is that of no moment, or not the primary's: an image of that is on its way (I14).
    public static final long NO_STATE = -1;

    /// Whether nothing may be read, however old it may be.
    public boolean isLoading() {
      return stalenessMs.getAsLong() == NO_STATE;
    }

    /// Whether its answers may be older than that now.
    ///
    /// @param mostMs 0 if they may be as old as they like
    public boolean isOlderThan(int mostMs) {
      long ms = stalenessMs.getAsLong();
      return ms == NO_STATE || (mostMs > 0 && ms > mostMs);
    }
  }

  /// The voter, which has no keys.
  ///
  /// @param primary where clients reach the primary that serves now; null if there is none
  record Voter(@Nullable NodeAddress primary) implements ServingState {}

  /// A node with data that must not answer from them: it does not know its role yet, is appointed
  /// and does not serve yet, or has lost its lease.
  record Unsettled(boolean isCutOff) implements ServingState {
    /// One that is not cut off.
    public Unsettled() {
      this(false);
    }
  }
}
