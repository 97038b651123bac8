package io.trivet.storage.reservation;

/// A transaction has met a key, or needs a whole shard, that another one has reserved.
///
/// Thrown where a cold miss would be: before the first change, or where an undo is kept. The owner
/// rolls back, releases all its slots, and waits by [Reservations#admit].
public final class ReservedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Claims claims;

  /// @param claims what the transaction needed and could not have
  public ReservedException(Claims claims) {
    super("reserved by another transaction", null, false, false);
    this.claims = claims;
  }

  /// What the transaction needed and could not have.
  public Claims claims() {
    return claims;
  }
}
