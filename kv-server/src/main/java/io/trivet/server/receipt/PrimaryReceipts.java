package io.trivet.server.receipt;

/// The receipts of a member that serves as primary: its own, and those of its predecessor.
///
/// @param firstEpoch clients may have seen writes of earlier epochs that this WAL lacks, so the
///   absence of a frame proves nothing there
public record PrimaryReceipts(ReceiptLog own, ReceiptStore inherited, int firstEpoch) {

  /// Starts the receipts of a forwarding connection, which must execute nothing in a later epoch.
  public ConnectionReceipts open() {
    return own.open();
  }

  /// What became of the requests beyond a position, on a connection to an earlier primary.
  public Outcomes outcomes(long connection, long afterPosition) {
    return ReceiptLog.epochOf(connection) < firstEpoch
        ? Outcomes.UNKNOWN
        : inherited.outcomes(connection, afterPosition);
  }
}
