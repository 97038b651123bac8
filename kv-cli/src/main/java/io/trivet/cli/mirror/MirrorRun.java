package io.trivet.cli.mirror;

import io.trivet.cli.backup.Scratch;
import io.trivet.cli.backup.ScratchOptions;
import io.trivet.server.Main;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// `kv mirror run`: the runner of a link.
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Seeds a link's target, and then delivers all changes until it is stopped.",
      "It keeps no state, retries after every failure, and reverses direction after a failover. A second runner takes over after five seconds."
    })
final class MirrorRun implements Callable<Integer> {
  @Mixin private LinkOptions options = new LinkOptions();
  @Mixin private ScratchOptions scratch = new ScratchOptions();

  @Override
  public Integer call() throws IOException {
    try (Scratch directory = scratch.make()) {
      new LinkRunner(options.name(), options.from(), options.to(), directory.path(), options::tell)
          .run();
    }
    if (Main.mustIdleWhenFinished()) {
      options.tell("this runner has finished and stays idle; remove its container");
      LinkAttempt.sleep(Long.MAX_VALUE);
    }
    return ExitCode.OK;
  }
}
