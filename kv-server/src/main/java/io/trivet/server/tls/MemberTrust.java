package io.trivet.server.tls;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Whom a member of a group believes: who shows a certificate of a trusted authority, valid now,
/// with the names of a member; on a connection that this node made, of the very member that it
/// wanted.
///
/// Threads: any.
final class MemberTrust extends X509ExtendedTrustManager {
  private final TlsFiles files;
  private final TrustedNodes nodes;

  MemberTrust(TlsFiles files, TrustedNodes nodes) {
    this.files = files;
    this.nodes = nodes;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyKind, SSLEngine engine)
      throws CertificateException {
    files.authorities().checkClientTrusted(chain, keyKind, engine);
    CertificateNames names = CertificateNames.ofPeer(chain[0], files);
    if (nodes.canGrow()
        && nodes.members().keySet().stream()
            .noneMatch(node -> names.hasId(node) || names.areOf(node, nodes))
        && nodes.acquaintances().stream().noneMatch(names::hasId)) {
      throw new NotAMemberException(
          "its certificate is of no member, but of %s. That is normal for a new cluster node until kv cluster add-node or replace-node"
              .formatted(names),
          true);
    }
    requireAny(names);
  }

  private void requireAny(CertificateNames names) throws CertificateException {
    if (nodes.members().keySet().stream().noneMatch(node -> names.areOf(node, nodes))
        && nodes.acquaintances().stream().noneMatch(names::hasId)) {
      throw new NotAMemberException("its certificate is of no member, but of " + names);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyKind, SSLEngine engine)
      throws CertificateException {
    files.authorities().checkServerTrusted(chain, keyKind, engine);
    CertificateNames names = CertificateNames.ofPeer(chain[0], files);
    if (engine.getPeerHost() == null) { // see GroupTls.connectingToAny
      requireAny(names);
      return;
    }
    NodeId wanted = wanted(engine);
    if (!names.areOf(wanted, nodes)) {
      throw new NotAMemberException("its certificate is not of " + wanted + ", but of " + names);
    }
  }

  private NodeId wanted(SSLEngine engine) throws CertificateException {
    for (Map.Entry<NodeId, NodeAddress> member : nodes.members().entrySet()) {
      if (member.getValue().port() == engine.getPeerPort()
          && isSameHost(member.getValue().host(), engine.getPeerHost())) {
        return member.getKey();
      }
    }
    throw new NotAMemberException(
        "no member is at %s:%d".formatted(engine.getPeerHost(), engine.getPeerPort()));
  }

  /// An address has many spellings: the JDK writes `fd00::1` with all its zeroes.
  private static boolean isSameHost(String one, String other) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(one);
    return address == null
        ? one.equalsIgnoreCase(other)
        : Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(other));
  }

  /// None, so that whoever connects shows what it has, and the refusal tells what is wrong with it.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyKind)
      throws CertificateException {
    throw new CertificateException("not a connection of the peer port");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyKind)
      throws CertificateException {
    throw new CertificateException("not a connection of the peer port");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyKind, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, keyKind);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyKind, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, keyKind);
  }
}
