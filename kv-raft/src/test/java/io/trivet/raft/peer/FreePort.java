package io.trivet.raft.peer;

/// Loopback ports for single servers. Their [PortLease] lasts until this JVM exits.
public final class FreePort {
  private FreePort() {}

  /// Leases one port and its default metrics port.
  public static int any() {
    return row(1);
  }

  /// Leases consecutive ports and their default metrics ports, and returns the first.
  public static int row(int count) {
    return PortLease.row(count).first();
  }
}
