package io.trivet.server.tls;

import java.security.cert.CertificateException;

/// A certificate of a trusted authority is not that of the member who should be there.
final class NotAMemberException extends CertificateException {
  private static final long serialVersionUID = 1L;

  private final boolean mayBeNewNode;

  NotAMemberException(String message) {
    this(message, false);
  }

  NotAMemberException(String message, boolean mayBeNewNode) {
    super(message);
    this.mayBeNewNode = mayBeNewNode;
  }

  /// Whether it connected to a cluster and names none of its nodes, as one that is yet to be added.
  boolean mayBeNewNode() {
    return mayBeNewNode;
  }
}
