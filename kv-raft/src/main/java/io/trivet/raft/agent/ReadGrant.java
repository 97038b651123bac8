package io.trivet.raft.agent;

/// A primary's answer to a standby's request for a read lease (ADR 0183).
///
/// @param request the number of that request
/// @param durationNs counts from when the standby sent it; 0 refuses, and recalls earlier leases
/// @param fromSequence what was committed at the grant; the standby must have applied it
public record ReadGrant(long request, long durationNs, long fromSequence) {
  /// The answer that refuses a request.
  public static ReadGrant refusal(long request) {
    return new ReadGrant(request, 0, 0);
  }
}
