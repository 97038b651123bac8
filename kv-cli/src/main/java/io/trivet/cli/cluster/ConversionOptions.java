package io.trivet.cli.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The flags with which `kv cluster create` converts a single node or a standalone group.
final class ConversionOptions {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description =
          "A single node, or any member of a standalone group, whose data becomes shard 1. Each of"
              + " its nodes restarts once, when the command says so; --timeout then applies to"
              + " each step, and defaults to 1h.")
  private @Nullable String from;

  @Option(
      names = "--zones",
      split = ",",
      paramLabel = "ZONE",
      description =
          "With --from: the zones of the converted nodes, in the order of their group-member"
              + " lines, if their configuration has none.")
  private List<String> zones = List.of();

  @Option(
      names = "--cancel",
      description = "With --from: cancel a prepared conversion, before the first restart.")
  private boolean isCancel;

  /// The address of the node with the data; null for an empty cluster.
  @Nullable String from() {
    return from;
  }

  List<String> zones() {
    return zones;
  }

  boolean isCancel() {
    return isCancel;
  }

  /// Whether a flag was given that needs `--from`.
  boolean needsFrom() {
    return from == null && (isCancel || !zones.isEmpty());
  }
}
