package io.trivet.server.cluster.host;

/// What a member's directory holds, with the roster versions that tell when it is obsolete (E7).
///
/// @param enlistedVersion the configuration version that enlisted this member; [#UNKNOWN] until it
///   has seen a current roster that names it
/// @param copyVersion the configuration version that gave it its data
public record StoredMember(long enlistedVersion, Data data, long copyVersion) {
  /// Older than every roster.
  public static final long UNKNOWN = -1;

  /// The state of the member's copy.
  public enum Data {
    /// It only votes.
    NONE,
    /// It has a copy.
    PRESENT,
    /// The copy is never opened again, and its files are to be deleted.
    DROPPED,
    /// The copy is never opened again, and its files are to be set aside for an operator.
    DOUBTFUL
  }

  /// A member that has recorded no enlistment: it is new, or older than its shard's roster, or the
  /// record was lost.
  public static StoredMember unrecorded(boolean hasData) {
    return new StoredMember(UNKNOWN, hasData ? Data.PRESENT : Data.NONE, 0);
  }

  /// Whether it knows its enlistment.
  public boolean isEnlisted() {
    return enlistedVersion != UNKNOWN;
  }

  /// Whether it has a copy that may be opened.
  public boolean hasCopy() {
    return data == Data.PRESENT;
  }

  StoredMember with(Data next) {
    return new StoredMember(enlistedVersion, next, copyVersion);
  }
}
