package io.trivet.cli.cluster;

import io.trivet.cli.node.AtExit;
import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `kv cluster wait`: follows the newest operation to its end.
@Command(
    name = "wait",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the progress of the running operation, and waits for its end.",
      "If none is running, it reports how the last one ended."
    },
    footer = "%nExit code 0: the operation is complete, or there has been none.")
final class ClusterWait implements Callable<Integer> {
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private WatchRun watch = new WatchRun();

  @Override
  public Integer call() throws IOException {
    LeaderClient cluster = new LeaderClient(target.lookout());
    OperationStatus newest = cluster.map().isElastic() ? cluster.activity().operation() : null;
    if (newest == null) {
      return watch.finish(WatchRun.Outcome.UNCHANGED, "The cluster has had no operation.");
    }
    try (AtExit _ = watch.announceInterrupt(cluster)) {
      return watch.follow(cluster, newest.id());
    }
  }
}
