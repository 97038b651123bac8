package io.trivet.cli.group;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `kv group upgrade-check`: whether a node may be stopped, and the hand-over before.
@Command(name = "upgrade-check")
final class GroupUpgradeCheck implements Callable<Integer> {
  @Mixin private GroupTarget target = new GroupTarget();
  @Mixin private UpgradeCheck check = new UpgradeCheck();

  @Override
  public Integer call() throws IOException {
    GroupSurvey first = target.view();
    if (first.members().stream().anyMatch(view -> !view.heading().isEmpty())) {
      throw new IOException(
          "that is a shard of a cluster, whose nodes have others too: kv cluster upgrade-check");
    }
    return check.run(() -> Overview.of(first.again()));
  }
}
