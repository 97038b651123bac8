package io.trivet.it.difference;

import io.trivet.it.process.RedisProcess;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Both references, running with the directives that the node gets too.
public final class References implements AutoCloseable {
  /// Small, so that short requests exceed them.
  static final List<String> LIMITS =
      List.of(
          "hash-max-listpack-entries 4",
          "hash-max-listpack-value 20",
          "zset-max-listpack-entries 4",
          "zset-max-listpack-value 20",
          "set-max-intset-entries 4",
          "set-max-listpack-entries 4",
          "set-max-listpack-value 20",
          "list-max-listpack-size 4");

  /// They end a blocking command only at their next tick.
  private static final String FAST_TICKS = "hz 500";

  private final Map<Reference, RedisProcess> servers = new EnumMap<>(Reference.class);

  /// @param directives as lines of a configuration file
  public References(Path folder, List<String> directives) {
    List<String> all = new ArrayList<>(directives);
    all.add(FAST_TICKS);
    for (Reference reference : Reference.values()) {
      servers.put(reference, RedisProcess.start(reference, folder, arguments(all)));
    }
  }

  /// Directives as arguments of a command line.
  static String[] arguments(List<String> directives) {
    return directives.stream()
        .flatMap(line -> Stream.of(("--" + line).split(" ", -1)))
        .toArray(String[]::new);
  }

  public int port(Reference reference) {
    return servers.get(reference).port();
  }

  /// What these servers and a node declare.
  Catalog catalog(int nodePort) throws IOException {
    try (Wire node = Wire.connect(nodePort)) {
      return catalog(node);
    }
  }

  /// The same, over a connection to the node.
  public Catalog catalog(Wire node) throws IOException {
    return new Catalog(
        Documentation.of(node),
        documentation(port(Reference.REDIS)),
        documentation(port(Reference.VALKEY)));
  }

  private static Documentation documentation(int port) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      return Documentation.of(wire);
    }
  }

  @Override
  public void close() {
    servers.values().forEach(RedisProcess::close);
  }
}
