package io.trivet.server.tls;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeId;
import java.nio.ByteBuffer;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Whose a certificate is: its subject alternative names, of hosts and of addresses. The subject
/// does not count. A wildcard stands for exactly the first label of a host name.
///
/// Threads: any; immutable.
final class CertificateNames {
  private static final int HOST = 2;
  private static final int ADDRESS = 7;

  private final Set<String> hosts = new TreeSet<>();
  private final Set<String> shownAddresses = new TreeSet<>();
  private final Set<ByteBuffer> addresses = new HashSet<>();
  private final boolean matchesWildcards;

  private CertificateNames(boolean matchesWildcards) {
    this.matchesWildcards = matchesWildcards;
  }

  /// The names of this node's own certificate.
  ///
  /// @throws CertificateParsingException if they are ill-formed
  static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
    return read(certificate, true);
  }

  /// The names of a peer's certificate. Its wildcards match only if this node presents one too, so
  /// that one issued for another service cannot act as nodes that have exact names (ADR 0146).
  static CertificateNames ofPeer(X509Certificate certificate, TlsFiles own)
      throws CertificateParsingException {
    return read(
        certificate,
        of(own.server().certificate()).hasWildcard()
            || of(own.client().certificate()).hasWildcard());
  }

  private boolean hasWildcard() {
    return hosts.stream().anyMatch(host -> host.startsWith("*."));
  }

  private static CertificateNames read(X509Certificate certificate, boolean matchesWildcards)
      throws CertificateParsingException {
    CertificateNames names = new CertificateNames(matchesWildcards);
    @Nullable Collection<List<?>> entries = certificate.getSubjectAlternativeNames();
    for (List<?> entry : entries == null ? List.<List<?>>of() : entries) {
      if (entry.get(1) instanceof String text) {
        names.add((Integer) entry.getFirst(), text);
      }
    }
    return names;
  }

  private void add(int kind, String text) {
    if (kind == HOST) {
      hosts.add(text.toLowerCase(Locale.ROOT));
    } else if (kind == ADDRESS) {
      shownAddresses.add(text);
      addresses.add(address(text));
    }
  }

  /// Whether they are those of a member, at any host of its peer port.
  boolean areOf(NodeId node, TrustedNodes nodes) {
    return nodes.hostsOf(node).stream().anyMatch(host -> areOf(node, host));
  }

  /// Whether they have a node's id and host. A wildcard needs no id, because it is issued for nodes
  /// that do not exist yet (ADR 0146).
  boolean areOf(NodeId node, String host) {
    return hasWildcardFor(host) || (hasId(node) && hasHost(host));
  }

  private boolean hasWildcardFor(String host) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    int dot = name.indexOf('.');
    return matchesWildcards
        && dot > 0
        && NetUtil.createByteArrayFromIpAddressString(name) == null
        && hosts.contains("*" + name.substring(dot));
  }

  /// Whether the id of a node is among them.
  boolean hasId(NodeId node) {
    return hosts.contains(node.text().toLowerCase(Locale.ROOT));
  }

  /// Whether a name or an address is among them.
  boolean hasHost(String host) {
    return NetUtil.createByteArrayFromIpAddressString(host) == null
        ? hosts.contains(host.toLowerCase(Locale.ROOT)) || hasWildcardFor(host)
        : addresses.contains(address(host));
  }

  private static ByteBuffer address(String text) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
    return ByteBuffer.wrap(bytes == null ? new byte[0] : bytes);
  }

  /// All of them, for people.
  @Override
  public String toString() {
    Set<String> all = new TreeSet<>(hosts);
    all.addAll(shownAddresses);
    String note =
        hasWildcard() && !matchesWildcards
            ? " (a wildcard counts only if this node's certificate has one)"
            : "";
    return all.isEmpty() ? "none" : String.join(", ", all) + note;
  }
}
