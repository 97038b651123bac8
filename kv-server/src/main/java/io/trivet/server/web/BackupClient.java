package io.trivet.server.web;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.BackupManifest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Takes a scheduled backup. Like the console, it is an ordinary client inside the node; kv-cli
/// provides it as a service (ADR 0151).
public interface BackupClient {
  /// How the client reaches its node, and logs in to all nodes.
  ///
  /// @param tls null for plain text
  /// @param user empty for the default user
  /// @param password bytes, one in each char; empty for none
  /// @param renames see [OwnNode#renames]
  record Source(
      InetSocketAddress address,
      @Nullable NodeTls tls,
      String user,
      String password,
      Map<String, String> renames) {
    /// Without the password.
    @Override
    public String toString() {
      return address.toString();
    }
  }

  /// Backs up the source's node, group or cluster. An interrupt aborts it.
  BackupManifest take(Source source, ObjectStore store) throws IOException;
}
