package io.trivet.cli.cluster;

import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv cluster status`: nodes and shards, once or again and again.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows a cluster's nodes, and each shard's slots, primary, standbys and lag.",
      "It also shows the running operation, repairs, and why either is paused.",
      "Exit code 1 if a node is down, a slot is not served, writes are stuck, a disk is full,"
          + " a copy is corrupt or not in sync, or a member has no vote."
          + " Members that a move is adding or removing do not count."
    })
final class ClusterStatus implements Callable<Integer> {
  private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);

  /// Cursor to the first place, and all below it cleared.
  private static final String CLEAR = "\033[H\033[J";

  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions(timeout));
  @Mixin private JsonOption json = new JsonOption();

  @Option(names = "--watch", description = "Refresh every second until Ctrl-C.")
  private boolean isWatching;

  @Override
  public Integer call() throws IOException {

    Lookout lookout = target.lookout();
    ClusterSurvey view = lookout.look();
    while (isWatching && !Thread.currentThread().isInterrupted()) {
      json.print(CLEAR + view.picture(), view.json());
      LockSupport.parkNanos(LOOK_NS);
      view = lookout.look();
    }
    json.print(view.picture(), view.json());
    return view.isWhole() ? ExitCode.OK : ExitCode.SOFTWARE;
  }
}
