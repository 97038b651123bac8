package io.trivet.server.crossshard.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the commit protocol appends as one atomic WAL frame (I15).
///
/// @param applied the branch whose draft takes effect, with its events. If that needs too much
///   memory, the frame has only the next batch and deletes nothing. It stores a progress record
///   instead, and at home the draft; the last batch deletes both (T14)
/// @param stored a record to store under its attempt's id
/// @param deleted the attempts whose records are deleted
/// @param dependencies the positions without which a restore must omit this frame (T13)
public record TransactionFrame(
    @Nullable LocalBranch applied,
    @Nullable TransactionRecord stored,
    List<AttemptId> deleted,
    List<LogPosition> dependencies) {

  /// A frame that at most deletes records.
  static TransactionFrame deleting(List<AttemptId> attempts, List<LogPosition> dependencies) {
    return new TransactionFrame(null, null, attempts, dependencies);
  }
}
