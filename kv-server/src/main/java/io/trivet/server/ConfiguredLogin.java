package io.trivet.server;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.SecurityOptions;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// What a node's configuration file asks of clients, for the tools of whoever can read that file.
///
/// @param password from `requirepass`, or from the file that `requirepass-file` names; may be empty
/// @param renames the names that `rename-command` gives, by the commands' own in lower case
public record ConfiguredLogin(Bytes password, Map<String, String> renames) {
  /// Reads it. It is empty if the node would not start with that file.
  public static ConfiguredLogin of(Path configFile) {
    try {
      Config config = ConfigLoader.load(configFile, List.of());
      String password = config.get(SecurityOptions.REQUIREPASS);
      return new ConfiguredLogin(
          Bytes.of(password.getBytes(StandardCharsets.ISO_8859_1)),
          config.get(SecurityOptions.RENAME_COMMAND));
    } catch (ConfigException startsNot) {
      return new ConfiguredLogin(Bytes.EMPTY, Map.of());
    }
  }
}
