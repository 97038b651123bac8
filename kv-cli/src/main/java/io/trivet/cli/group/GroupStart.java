package io.trivet.cli.group;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.WaitOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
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
      "Starts a group on this machine: two data members and a voter.",
      "Each member is a separate process with its own directory under DIR. It waits until a"
          + " primary serves. Run it again to restart members that are down."
    })
final class GroupStart implements Callable<Integer> {
  private static final int BASE_PORT = 7001;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the group.")
  private Path dir = Path.of("");

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "First of three client ports. Metrics ports are 3000 higher, and peer ports 10000 higher if"
              + " those are free (default: "
              + BASE_PORT
              + ").")
  private @Nullable Integer basePort;

  @Option(
      names = "--set",
      paramLabel = "DIRECTIVE=VALUE",
      description = "A directive for the new configuration files; may be repeated.")
  private List<String> directives = List.of();

  @Mixin private WaitOptions timeout = new WaitOptions(30);

  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Printing.out(spec);
    LocalGroup group =
        LocalGroup.openOrMake(
            dir,
            Objects.requireNonNullElse(basePort, BASE_PORT),
            LocalNodes.lines(directives),
            login);
    int first = group.members().getFirst().client().port();
    if (basePort != null && basePort != first) {
      // no error: scripts that were written for a released version may name any
      Printing.warn(
          spec,
          "--base-port %d is ignored: the group in %s has %d; a new one needs another --dir"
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
            timeout.ms());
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
        text.append("answers, but is not a group member");
      } else {
        text.append("answers as ").append(member.field("member_role"));
        text.append(" of epoch ").append(member.field("epoch"));
      }
    }
    return text.toString();
  }
}
