package io.trivet.cli.console;

import io.trivet.server.web.NodeTls;
import io.trivet.server.web.OwnNode;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node with users and without ports.
final class FakeOwnNode implements OwnNode {
  final Map<String, String> passwords =
      new HashMap<>(Map.of("default", "secret", "jörg", "pass:wörd"));

  @Override
  public InetSocketAddress address() throws IOException {
    throw new IOException("no port");
  }

  @Override
  public @Nullable NodeTls tls() {
    return null;
  }

  @Override
  public Map<String, String> renames() {
    return Map.of();
  }

  @Override
  public List<String> hostNames() {
    return List.of("kv.example");
  }

  @Override
  public String backupPlace() {
    return "";
  }

  @Override
  public ObjectStore backupStore() throws IOException {
    throw new IOException("no repository");
  }

  @Override
  public boolean isLoginRequired() {
    return passwords.containsKey("default");
  }

  @Override
  public boolean isPasswordOf(String user, byte[] password) {
    return new String(password, StandardCharsets.UTF_8).equals(passwords.get(user));
  }
}
