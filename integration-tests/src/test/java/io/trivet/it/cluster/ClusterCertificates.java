package io.trivet.it.cluster;

import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.node.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// The certificate authority of a [ProcessCluster], for its nodes and its clients.
final class ClusterCertificates {
  private final TestAuthority authority = TestAuthority.named("cluster");
  private final Path directory;
  private final SSLContext clients;

  ClusterCertificates(Path directory) {
    this.directory = directory;
    try {
      authority.write(directory.resolve("ca.crt"));
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      trusted.setCertificateEntry("ca", authority.certificate());
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      clients = SSLContext.getInstance("TLS");
      clients.init(null, trust.getTrustManagers(), null);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Issues a node's certificate, and returns the options that enable TLS for peers and clients.
  List<String> issue(String nodeId, int tlsPort) throws IOException {
    authority.issue(nodeId, TestCluster.HOST).write(directory, nodeId);
    return List.of(
        "--tls-port=" + tlsPort,
        "--tls-auth-clients=no",
        "--tls-replication=yes",
        "--tls-ca-cert-file=" + directory.resolve("ca.crt"),
        "--tls-cert-file=" + directory.resolve(nodeId + ".crt"),
        "--tls-key-file=" + directory.resolve(nodeId + ".key"));
  }

  /// An unconnected socket that trusts the nodes.
  Socket socket() throws IOException {
    return clients.getSocketFactory().createSocket();
  }
}
