package io.trivet.cli.group;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// `kv group status`: a line for each member.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows each member's role, epoch, in-sync state, lag and process ID.",
      "Exit code 1 if no primary serves, writes are stuck, a disk is full, a copy is corrupt or"
          + " not in sync, or a member has no vote."
    })
final class GroupStatus implements Callable<Integer> {

  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private GroupTarget target = new GroupTarget(new LoginOptions(timeout));
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    GroupSurvey view = target.view();
    List<String> problems = problems(view);
    boolean isHealthy = view.isWhole() && Overview.of(view).memberProblems().isEmpty();
    json.print(
        view.table() + problems.stream().map(line -> line + "\n").collect(Collectors.joining()),
        new JsonObject()
            .with("healthy", isHealthy)
            .withText("primary", view.primaryId())
            .with("members", view.membersJson())
            .with("problems", problems));
    return isHealthy ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static List<String> problems(GroupSurvey view) {
    List<String> problems = new ArrayList<>();
    for (MemberView member : view.members()) {
      if (!member.answers()) {
        problems.add(member.member().id() + ": " + member.problem());
      }
    }
    if (view.primary() == null && !view.waitReason().isEmpty()) {
      problems.add("no copy serves: " + view.waitReason());
      problems.add("To continue with the data that is left: kv group recover");
    }
    problems.addAll(Overview.of(view).memberProblems());
    return problems;
  }
}
