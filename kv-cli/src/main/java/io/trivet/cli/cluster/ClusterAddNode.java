package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.ServerUrl;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv cluster add-node`: has an empty node join.
@Command(
    name = "add-node",
    mixinStandardHelpOptions = true,
    description = {
      "Adds an empty, running node to a cluster.",
      "The node needs cluster-enabled yes and a node-id. It gets shards with kv cluster rebalance."
    },
    footer = ChangeRun.FOOTER)
final class ClusterAddNode implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Parameters(
      arity = "1..*",
      paramLabel = "NEW_ADDRESS ADDRESS",
      hideParamSyntax = true,
      description =
          "The address or URL of the new node, then that of any node of the cluster."
              + ClusterOptions.INSTEAD)
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    ClusterOptions.Arguments given = options.split(arguments, "NEW_ADDRESS ADDRESS");
    ServerUrl address = options.parse(given.others().getFirst());
    LeaderClient cluster = connect(options.lookout(given.address()), address);
    JoiningNode joining = JoiningNode.check(cluster, address);
    String title = "add " + joining.id() + " at " + address;
    return change.run(cluster, title, List.of("ADD-NODE", joining.offer()), joining);
  }

  private static LeaderClient connect(Lookout lookout, ServerUrl added) throws IOException {
    try {
      return new LeaderClient(lookout);
    } catch (IOException e) {
      ClientPort named = lookout.ports().getFirst();
      if (areSwapped(named, added)) {
        throw new IOException(
            "the new node comes first. Run: kv cluster add-node %s %s"
                .formatted(named.address(), added),
            e);
      }
      throw e;
    }
  }

  private static boolean areSwapped(ClientPort ofCluster, ServerUrl added) {
    try {
      return Founder.map(ofCluster) == null && Founder.map(added.port(ofCluster.login())) != null;
    } catch (IOException unknown) {
      return false;
    }
  }
}
