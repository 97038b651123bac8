package io.trivet.server.member;

import io.trivet.raft.peer.SocketText;
import io.trivet.server.config.Config;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.net.Listener;
import io.trivet.server.net.SocketFile;
import io.trivet.server.tls.ClientTls;
import io.trivet.server.tls.HandshakeFailure;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the clients of a node come in: `port`, `tls-port` and `unixsocket`.
///
/// @param node its configuration
/// @param tls null without a `tls-port`
public record ClientPorts(Config node, @Nullable ClientTls tls) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);
  private static final double MS_PER_SECOND = 1e3;

  /// Reads the certificates; nothing listens yet.
  ///
  /// @throws IOException if they do not do; the message names the option
  public static ClientPorts of(Config node, Metrics metrics, Clock clock) throws IOException {
    ClientTls tls = ClientTls.of(node, clock);
    metrics.bind(
        MetricSpecs.TLS_VALID, () -> tls == null ? Double.NaN : tls.validMs() / MS_PER_SECOND);
    for (HandshakeFailure failure : HandshakeFailure.values()) {
      metrics.bind(
          MetricSpecs.TLS_FAILURES, failure.label(), () -> tls == null ? 0 : tls.failures(failure));
    }
    return new ClientPorts(node, tls);
  }

  /// Opens those of the node itself.
  ///
  /// @param forwarding in a cluster that is served; else null
  /// @throws IOException if one is not to be had
  void openForNode(Listener listener, @Nullable Forwarding forwarding) throws IOException {
    openPorts(listener, node, forwarding);
    String socket = DirectiveText.unicode(node.get(NetworkOptions.UNIX_SOCKET));
    if (socket.isEmpty()) {
      return;
    }
    try {
      SocketFile file = new SocketFile(Path.of(socket), node.get(NetworkOptions.UNIX_SOCKET_PERM));
      listener.bind(file, node.get(NetworkOptions.TCP_BACKLOG), forwarding);
    } catch (InvalidPathException e) {
      throw new IOException("unixsocket: not a path", e);
    }
    LOG.info("listening unixsocket={} protocol=resp", socket);
  }

  /// Opens those of the member of a shard.
  ///
  /// @throws IOException if one is not to be had
  public void openForShard(Listener listener, Config member) throws IOException {
    openPorts(listener, member, null);
  }

  private void openPorts(Listener listener, Config config, @Nullable Forwarding forwarding)
      throws IOException {
    openPort(listener, config.get(NetworkOptions.PORT), null, forwarding);
    openPort(listener, config.get(TlsOptions.TLS_PORT), tls, forwarding);
  }

  private void openPort(
      Listener listener, int port, @Nullable ClientTls security, @Nullable Forwarding forwarding)
      throws IOException {
    List<String> hosts = node.get(NetworkOptions.BIND);
    if (port == 0 || hosts.isEmpty()) {
      return;
    }
    int backlog = node.get(NetworkOptions.TCP_BACKLOG);
    boolean isBound = false;
    for (ListenAddress each : Settings.addresses(hosts, port, "bind")) {
      ListenAddress wanted = new ListenAddress(each.address(), each.isOptional(), security);
      if (forwarding == null
          ? listener.bind(wanted, backlog)
          : listener.bind(wanted, backlog, forwarding)) {
        LOG.info(
            "listening address={} protocol={}",
            SocketText.of(each.address()),
            security == null ? "resp" : "resp+tls");
        isBound = true;
      }
    }
    if (!isBound) {
      throw new IOException("bind: this machine has none of the addresses");
    }
  }

  @Override
  public void close() {
    if (tls != null) {
      tls.close();
    }
  }
}
