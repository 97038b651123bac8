package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv cluster remove-node`: drains a node and removes it.
@Command(
    name = "remove-node",
    mixinStandardHelpOptions = true,
    description = {
      "Moves everything off a node, and removes it from the cluster.",
      "The node may be down. If it runs, it stops when it has been removed."
    },
    footer = ChangeRun.FOOTER)
final class ClusterRemoveNode implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDRESS NODE_ID",
      hideParamSyntax = true,
      description =
          "The address or URL of any node, then the ID of the node to remove."
              + ClusterOptions.INSTEAD)
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    ClusterOptions.Arguments given = options.split(arguments, "ADDRESS NODE_ID");
    String id = options.nodeId(given.others().getFirst());
    LeaderClient cluster = new LeaderClient(options.lookout(given.address()));
    return change.run(cluster, "remove " + id, List.of("REMOVE-NODE", id), null);
  }
}
