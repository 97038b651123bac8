package io.trivet.cli.node;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;

/// Lets the tools use the CLUSTER subcommands that `cluster-discovery no` hides (ADR 0154).
public final class HiddenTopology {
  private HiddenTopology() {}

  /// Sends a command. If the server denies being a cluster, asks for the topology and repeats it
  /// once.
  public static RespValue call(RespClient client, String... words) throws IOException {
    RespValue reply = client.call(words);
    boolean isDenied =
        reply instanceof RespValue.Failure(String message)
            && message.endsWith("cluster support disabled");
    return isDenied && !(client.call("CLIENT", "CAPA", "topology") instanceof RespValue.Failure)
        ? client.call(words)
        : reply;
  }
}
