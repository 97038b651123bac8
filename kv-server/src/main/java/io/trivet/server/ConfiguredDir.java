package io.trivet.server;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.DurabilityOptions;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a node's configuration file has it keep its data, for the tools that start it.
public final class ConfiguredDir {
  private ConfiguredDir() {}

  /// Reads `dir`, as it stands there; null if the node would not start with that file.
  public static @Nullable Path of(Path configFile) {
    try {
      return ConfigLoader.load(configFile, List.of()).get(DurabilityOptions.DIR);
    } catch (ConfigException startsNot) {
      return null;
    }
  }
}
