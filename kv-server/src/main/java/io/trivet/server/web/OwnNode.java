package io.trivet.server.web;

import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The node in which a [Site] runs, as far as a client of it must know it.
///
/// Threads: any.
public interface OwnNode {
  /// Where this machine reaches its port for clients.
  ///
  /// @throws IOException if it has none
  InetSocketAddress address() throws IOException;

  /// With what that port and those of the other nodes are spoken to, as the files have it now; null
  /// for plain text.
  ///
  /// @throws IOException if a file cannot be used
  @Nullable NodeTls tls() throws IOException;

  /// The names that commands have here, by their own in lower case.
  Map<String, String> renames();

  /// By which browsers may call it, besides addresses and `localhost`.
  List<String> hostNames();

  /// Where its configuration wants backups; empty if it names no place.
  String backupPlace();

  /// Opens that repository, with the configured key.
  ObjectStore backupStore() throws IOException;

  /// Whether clients have to say who they are.
  boolean isLoginRequired();

  /// Whether a user may log in with these bytes, and not with just any.
  boolean isPasswordOf(String user, byte[] password);
}
