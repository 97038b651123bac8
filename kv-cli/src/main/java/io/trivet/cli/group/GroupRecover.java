package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `kv group recover`: brings back a standalone group that waits for an operator.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Recovers a group that has lost a copy or its quorum.",
      "It prints what may be lost and asks for confirmation. First start members that have"
          + " lost their disk with an empty dir.",
      RecoveryRun.EXIT_CODES
    })
final class GroupRecover implements Callable<Integer> {

  @Mixin private GroupTarget target = new GroupTarget(new LoginOptions());
  @Mixin private RecoveryRun recovery = new RecoveryRun();

  @Override
  public Integer call() throws IOException {
    GroupSurvey first = target.view();
    if (first.members().stream().anyMatch(member -> !member.heading().isEmpty())) {
      throw new IOException("this is a shard of a cluster: run kv cluster recover");
    }
    ClientPort named = target.port();
    List<GroupMember> listed = first.members().stream().map(MemberView::member).toList();
    RecoveryScope scope = new RecoveryScope();
    return recovery.run(
        () -> {
          Overview overview = Overview.of(first.again());
          if (named != null) {
            scope.requireOneGroup(named, listed, overview);
          }
          return overview;
        },
        System.in);
  }
}
