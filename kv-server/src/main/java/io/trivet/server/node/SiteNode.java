package io.trivet.server.node;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.Account;
import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.member.Settings;
import io.trivet.server.tls.SocketTls;
import io.trivet.server.web.OwnNode;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// This node as the console sees it. TLS is spoken where members speak it to each other's ports for
/// clients.
record SiteNode(Config config, AccessControl access) implements OwnNode {

  @Override
  public InetSocketAddress address() throws IOException {
    int port = config.get(isTls() ? TlsOptions.TLS_PORT : NetworkOptions.PORT);
    List<InetSocketAddress> bound = Settings.peerAddresses(config, port);
    if (port == 0 || bound.isEmpty()) {
      throw new IOException("the console needs port or tls-port, and this node has neither");
    }
    return bound.getFirst().getAddress().isAnyLocalAddress()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
        : bound.getFirst();
  }

  @Override
  public @Nullable SSLContext tls() throws IOException {
    return isTls() ? SocketTls.clientContext(config) : null;
  }

  @Override
  public Map<String, String> renames() {
    return config.get(SecurityOptions.RENAME_COMMAND);
  }

  @Override
  public List<String> hostNames() {
    return config.get(ObservabilityOptions.CONSOLE_HOSTNAMES);
  }

  @Override
  public String backupPlace() {
    return BackupOptions.repository(config);
  }

  @Override
  public boolean isLoginRequired() {
    return access.isLoginRequired();
  }

  @Override
  public boolean isPasswordOf(String user, byte[] password) {
    Account account = access.logIn(user, Bytes.of(password));
    return account != null && !account.user().needsNoPassword();
  }

  private boolean isTls() {
    return GroupSettings.isKnownByTlsPort(config);
  }
}
