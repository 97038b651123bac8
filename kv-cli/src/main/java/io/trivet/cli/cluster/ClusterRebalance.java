package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Override
  public Integer call() throws IOException {
    return change.run(new LeaderClient(target.lookout()), "rebalance", List.of("REBALANCE"), null);
  }
}
