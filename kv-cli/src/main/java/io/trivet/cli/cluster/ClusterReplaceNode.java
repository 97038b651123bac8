package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.ServerUrl;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv cluster replace-node`: adds a node, gives it the members of another, and removes that one.
@Command(
    name = "replace-node",
    mixinStandardHelpOptions = true,
    description = {
      "Adds an empty, running node, moves everything from another node to it, and removes that node.",
      "The old node may be down. The new one needs cluster-enabled yes and a different node-id."
    },
    footer = ChangeRun.FOOTER)
final class ClusterReplaceNode implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDRESS NODE_ID NEW_ADDRESS",
      hideParamSyntax = true,
      description =
          "The address or URL of any node, the ID of the node to replace, and the address or URL"
              + " of the new node."
              + ClusterOptions.INSTEAD)
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    ClusterOptions.Arguments given = options.split(arguments, "ADDRESS NODE_ID NEW_ADDRESS");
    String id = options.nodeId(given.others().getFirst());
    ServerUrl address = options.parse(given.others().getLast());
    LeaderClient cluster = new LeaderClient(options.lookout(given.address()));
    JoiningNode joining = JoiningNode.check(cluster, address);
    String title = "replace %s with %s at %s".formatted(id, joining.id(), address);
    return change.run(cluster, title, List.of("REPLACE-NODE", id, joining.offer()), joining);
  }
}
