package io.trivet.cli.group;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.Printing;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `kv group start`: makes a group's files if there are none, starts the members that do not run,
/// and waits until these answer and a primary serves.
@Command(
    name = "start",
    mixinStandardHelpOptions = true,
    description = {
      "Starts a group of three on this machine: two members with data and a voter.",
      "Each is a process of its own, with its files in a folder of its own below DIR. Run again, it"
          + " starts only the members that are not running."
    })
final class GroupStart implements Callable<Integer> {
  private static final int BASE_PORT = 7001;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Folder of the group.")
  private Path dir = Path.of("");

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "Clients are served on this port and the next two, metrics 3000 above, and the members"
              + " talk with each other 10000 above, or where ports are free; "
              + BASE_PORT
              + ".")
  private @Nullable Integer basePort;

  @Option(
      names = "--wait",
      defaultValue = "30",
      paramLabel = "SECONDS",
      description = "How long to wait for a primary that serves; ${DEFAULT-VALUE}.")
  private int waitSeconds;

  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Printing.out(spec);
    LocalGroup group =
        LocalGroup.openOrMake(dir, Objects.requireNonNullElse(basePort, BASE_PORT), login);
    int first = group.members().getFirst().client().port();
    if (basePort != null && basePort != first) {
      // no error: scripts that were written for a released version may name any
      Printing.warn(
          spec,
          "--base-port %d is passed over: the group in %s has %d; a new one needs another --dir"
              .formatted(basePort, dir, first));
    }
    List<LocalNode> started = group.nodes().start();
    for (GroupMember member : group.members()) {
      LocalNode node = group.nodes().node(member.id());
      out.println(node.line(started.contains(node), member.client()));
    }
    GroupSurvey view =
        Polling.await(
            () -> GroupSurvey.of(group.members()),
            now -> (now.primary() != null && allAnswer(started, now)) || ended(started) != null,
            TimeUnit.SECONDS.toMillis(waitSeconds));
    MemberView primary = view.primary();
    if (primary == null) {
      throw new IOException(missing(group, view));
    }
    out.println(primary.member().id() + " is primary of epoch " + primary.field("epoch"));
    LocalNode ended = ended(started);
    if (ended != null) {
      out.flush();
      throw new IOException(ended.id() + " " + ended.lastWords());
    }
    return ExitCode.OK;
  }

  private static boolean allAnswer(List<LocalNode> started, GroupSurvey view) {
    List<String> ids = started.stream().map(LocalNode::id).toList();
    return view.members().stream()
        .filter(each -> ids.contains(each.member().id()))
        .allMatch(MemberView::answers);
  }

  private static @Nullable LocalNode ended(List<LocalNode> started) throws IOException {
    for (LocalNode node : started) {
      if (node.process() == null) {
        return node;
      }
    }
    return null;
  }

  /// Why no primary serves, as far as can be told.
  private static String missing(LocalGroup group, GroupSurvey view) throws IOException {
    StringBuilder text = new StringBuilder("no primary serves:");
    for (MemberView member : view.members()) {
      LocalNode node = group.nodes().node(member.member().id());
      text.append("\n  ").append(member.member().id()).append(": ");
      if (node.process() == null) {
        text.append(node.lastWords());
      } else if (!member.answers()) {
        text.append(member.problem());
      } else if (member.field("group_id").isEmpty()) {
        text.append("answers, and is no member of a group");
      } else {
        text.append("answers as ").append(member.field("member_role"));
        text.append(" of epoch ").append(member.field("epoch"));
      }
    }
    return text.toString();
  }
}
