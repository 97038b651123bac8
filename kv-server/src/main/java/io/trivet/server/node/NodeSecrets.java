package io.trivet.server.node;

import io.trivet.raft.peer.PeerSecrets;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.Config;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.config.TlsOptions;
import java.util.function.Supplier;

/// The secrets that this node proves to new peers and demands of them, as its users are now. Under
/// tls-replication, certificates replace passwords, so it demands only a peer-secret-file. With
/// tls-cluster too, it still proves passwords to nodes that have only tls-cluster so far.
///
/// Threads: any; a handshake never waits for a change of the users.
final class NodeSecrets {
  private NodeSecrets() {}

  /// Follows the users for as long as the node runs.
  static Supplier<PeerSecrets> of(Config config, AccessControl access) {
    if (!config.get(TlsOptions.TLS_REPLICATION)
        || !config.get(SecurityOptions.PEER_SECRET_FILE).isEmpty()) {
      return access::peerSecrets;
    }
    return config.get(TlsOptions.TLS_CLUSTER)
        ? () -> new PeerSecrets(access.peerSecrets().values(), false)
        : () -> PeerSecrets.NONE;
  }
}
