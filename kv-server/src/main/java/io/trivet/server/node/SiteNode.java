package io.trivet.server.node;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.Account;
import io.trivet.server.backup.Places;
import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.member.Loopback;
import io.trivet.server.web.NodeTls;
import io.trivet.server.web.OwnNode;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// This node as the console sees it. TLS is spoken where members speak it to each other's ports for
/// clients.
record SiteNode(Config config, AccessControl access) implements OwnNode {

  @Override
  public InetSocketAddress address() throws IOException {
    return Loopback.address(config);
  }

  @Override
  public @Nullable NodeTls tls() throws IOException {
    return Loopback.tls(config);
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
  public ObjectStore backupStore() throws IOException {
    return Places.repository(config);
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
}
