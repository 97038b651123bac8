package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `kv cluster rebalance`: evens out copies and primaries.
@Command(
    name = "rebalance",
    mixinStandardHelpOptions = true,
    description = {
      "Evens out copies and primaries over the nodes, with the fewest moves.",
      "The members of each shard stay in different zones."
    },
    footer = ChangeRun.FOOTER)
final class ClusterRebalance implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Override
  public Integer call() throws IOException {
    LeaderClient cluster = new LeaderClient(target.lookout());
    int nodes = cluster.map().nodes().size();
    if (cluster.map().shards().size() < nodes) {
      spec.commandLine()
          .getErr()
          .println(
              "There are fewer shards than nodes. For a primary on each node, first run: kv cluster reshard %s --shards %d"
                  .formatted(cluster.port().address(), nodes));
    }
    return change.run(cluster, "rebalance", List.of("REBALANCE"), null);
  }
}
