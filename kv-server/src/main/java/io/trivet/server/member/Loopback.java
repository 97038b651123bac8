package io.trivet.server.member;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.SecretFiles;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.tls.SocketTls;
import io.trivet.server.web.BackupClient;
import io.trivet.server.web.NodeTls;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.BackupManifest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How clients inside the process, the console and scheduled backups, reach a node or a member.
public final class Loopback {
  private static final Logger LOG = LoggerFactory.getLogger(Loopback.class);

  private Loopback() {}

  /// See [io.trivet.server.web.OwnNode#address].
  public static InetSocketAddress address(Config config) throws IOException {
    return address(config, GroupSettings.isKnownByTlsPort(config));
  }

  private static InetSocketAddress address(Config config, boolean isTls) throws IOException {
    int port = config.get(isTls ? TlsOptions.TLS_PORT : NetworkOptions.PORT);
    List<InetSocketAddress> bound = Settings.peerAddresses(config, port);
    if (port == 0 || bound.isEmpty()) {
      throw new IOException(
          "the console and backup-every need port or tls-port, and this node has neither");
    }
    return bound.getFirst().getAddress().isAnyLocalAddress()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
        : bound.getFirst();
  }

  /// See [io.trivet.server.web.OwnNode#tls].
  public static @Nullable NodeTls tls(Config config) throws IOException {
    if (GroupSettings.isKnownByTlsPort(config)) {
      return new NodeTls(SocketTls.clientContext(config), 0);
    }
    int distance =
        GroupSettings.hasBothClusterPorts(config) ? ClusterOptions.tlsDistance(config) : 0;
    try {
      return distance == 0 ? null : new NodeTls(SocketTls.clientContext(config), distance);
    } catch (IOException _) {
      return null; // with tls-auth-clients no, a node may have no CA file to check the others with
    }
  }

  /// Takes a backup as `backup-user`. Where peers use TLS, so does the backup if a port offers it.
  static BackupManifest backUp(Config config, AccessControl access, ObjectStore store)
      throws IOException {
    Path file = SecretFiles.path(config.get(BackupOptions.BACKUP_PASSWORD_FILE));
    boolean wantsTls = PeerProtection.wantsTls(config);
    boolean isTls =
        GroupSettings.isKnownByTlsPort(config)
            || (wantsTls && GroupSettings.hasBothClusterPorts(config));
    if (wantsTls && !isTls) {
      LOG.warn(
          "the scheduled backup connects to other nodes in plain text, although peers use TLS. Set"
              + " tls-port, and in a group use it in group-member");
    }
    var source =
        new BackupClient.Source(
            address(config, isTls),
            isTls ? new NodeTls(SocketTls.clientContext(config), 0) : tls(config),
            DirectiveText.unicode(config.get(BackupOptions.BACKUP_USER)),
            file == null ? requirepass(config, access) : SecretFiles.password(file),
            config.get(SecurityOptions.RENAME_COMMAND));
    try {
      return ServiceLoader.load(BackupClient.class)
          .findFirst()
          .orElseThrow(() -> new IOException("kv-cli is not on the class path"))
          .take(source, store);
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("WRONGPASS")) {
        throw e;
      }
      throw new IOException(e.getMessage() + " " + loginRemedy(source.user(), file), e);
    }
  }

  /// A rotation revokes the running `requirepass` before this node restarts, but its files already
  /// have the new one.
  private static String requirepass(Config config, AccessControl access) {
    String running = config.get(SecurityOptions.REQUIREPASS);
    if (!config.get(BackupOptions.BACKUP_USER).isEmpty() || access.isDefaultPassword(running)) {
      return running;
    }
    try {
      String edited = config.readRequirepass();
      return access.isDefaultPassword(edited) ? edited : running;
    } catch (ConfigException _) {
      // Its message may quote a mistyped password.
      LOG.warn(
          "the scheduled backup cannot reread requirepass because the configuration is invalid. Run"
              + " kv doctor");
      return running;
    }
  }

  private static String loginRemedy(String user, @Nullable Path passwordFile) {
    return user.isEmpty() && passwordFile == null
        ? "The schedule logs in with this node's requirepass: put the current password in its configuration file or requirepass-file, or restart it with that password"
        : "Check backup-user and backup-password-file";
  }
}
