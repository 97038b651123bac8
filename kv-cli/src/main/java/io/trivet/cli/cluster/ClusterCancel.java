package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `kv cluster cancel`: ends the open operation.
@Command(
    name = "cancel",
    mixinStandardHelpOptions = true,
    description = {
      "Cancels the running rebalance, remove-node, replace-node, reshard or set-copies.",
      "Completed moves stay, and running ones are undone where possible. Repairs continue."
    },
    footer = ChangeRun.FOOTER)
final class ClusterCancel implements Callable<Integer> {
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Override
  public Integer call() throws IOException {
    return change.cancel(new LeaderClient(target.lookout()));
  }
}
