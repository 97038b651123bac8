package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `kv cluster stop`: stops the nodes that run, all at once.
@Command(
    name = "stop",
    mixinStandardHelpOptions = true,
    description = "Stops the nodes of a cluster of this machine, and waits until they have ended.")
final class ClusterStop implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      defaultValue = LocalCluster.FOLDER,
      paramLabel = "DIR",
      description = "Folder of the cluster; ${DEFAULT-VALUE}.")
  private Path dir = Path.of("");

  @Option(
      names = "--wait",
      defaultValue = "60",
      paramLabel = "SECONDS",
      description = "How long to wait for their last checkpoints; ${DEFAULT-VALUE}.")
  private int waitSeconds;

  /// Taken so that one set of options does for all commands. A stop is a signal, and needs none.
  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = LocalCluster.open(dir, login);
    return cluster.nodes().stop(Printing.out(spec), waitSeconds) ? ExitCode.OK : ExitCode.SOFTWARE;
  }
}
