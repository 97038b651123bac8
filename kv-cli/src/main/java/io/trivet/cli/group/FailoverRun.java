package io.trivet.cli.group;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options and the steps that `kv cluster failover` and `kv group failover` share.
public final class FailoverRun {
  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(names = "--to", paramLabel = "ID", description = "The node to promote.")
  private @Nullable String to;

  @Option(
      names = "--force",
      description =
          "If the primary is lost: show what each copy, or that of --to, would lose as primary.")
  private boolean isForced;

  @Option(
      names = "--accept-loss",
      description = "With --force and --to: promote that copy. Writes that it lacks are lost.")
  private boolean isLossAccepted;

  @Mixin private TimeoutOption timeout = new TimeoutOption(HandOver.TIMEOUT_SECONDS);
  @Mixin private JsonOption json = new JsonOption();

  private final List<JsonObject> results = new ArrayList<>();

  /// Whether the options choose a copy, and so apply to one group only.
  public boolean choosesCopy() {
    return to != null || isForced;
  }

  /// Warns of options that have no effect. Released versions accept them, so they are no error.
  public void checkOptions() {
    if (isLossAccepted && !isForced) {
      Printing.warn(spec, "--accept-loss is ignored without --force");
    }
  }

  /// Fails over one group.
  ///
  /// @return whether the requested member is primary; false if a loss was only reported
  /// @throws IOException if the failover is refused or aborted
  public boolean run(GroupSurvey before) throws IOException {
    MemberView primary = before.primary();
    if (primary != null && primary.member().id().equals(to)) {
      note(to + " is primary already");
      results.add(result(primary, false));
      return true;
    }
    if (isForced) {
      return force(before);
    }
    HandOver done = HandOver.make(before, to == null ? null : wanted(before), timeout.seconds());
    note(done.line());
    String warning = done.successor().info().tierWarning();
    if (!warning.isEmpty()) {
      Printing.warn(spec, done.successor().member().id() + ": " + warning);
    }
    results.add(result(done.successor(), true));
    return true;
  }

  /// Prints a line of text.
  public void note(String line) {
    json.text().println(line);
    json.text().flush();
  }

  /// Prints the JSON result, if requested, and returns the exit code.
  public int finish(boolean isDone) {
    json.print(new JsonObject().with("done", isDone).with("results", results));
    return isDone ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private boolean force(GroupSurvey before) throws IOException {
    if (isLossAccepted) {
      ForceDialogue dialogue = new ForceDialogue(before, wanted(before), json.text());
      results.add(result(dialogue.promote(timeout.seconds()), true));
      return true;
    }
    if (to != null) {
      report(before, wanted(before));
      note("Nothing has changed. --accept-loss makes " + to + " primary.");
      return false;
    }
    for (MemberView copy : before.members()) {
      if (!copy.member().isVoter()) {
        reportIfPossible(before, copy);
      }
    }
    note("Nothing has changed. --to ID --accept-loss promotes one of these copies.");
    return false;
  }

  private void reportIfPossible(GroupSurvey before, MemberView copy) {
    note("copy on " + copy.member().id() + ":");
    try {
      report(before, copy.member());
    } catch (IOException e) {
      note("not available: " + e.getMessage());
    }
    note("");
  }

  private void report(GroupSurvey before, GroupMember member) throws IOException {
    JsonObject report = new JsonObject().with("node", member.id());
    new ForceDialogue(before, member, json.text())
        .report()
        .forEach((name, value) -> {
          if (value.matches("-?\\d{1,18}") && !name.endsWith("_id")) {
            report.withNumber(name, value);
          } else {
            report.with(name, value);
          }
        });
    results.add(report);
  }

  private GroupMember wanted(GroupSurvey view) throws IOException {
    if (to == null) {
      throw new IOException("--accept-loss needs --to: the node to promote");
    }
    List<GroupMember> members = view.members().stream().map(MemberView::member).toList();
    for (GroupMember member : members) {
      if (member.id().equals(to)) {
        return member;
      }
    }
    List<String> copies =
        members.stream().filter(member -> !member.isVoter()).map(GroupMember::id).toList();
    throw new IOException(
        "%s has no copy to promote; the copies are on %s"
            .formatted(to, String.join(copies.size() > 2 ? ", " : " and ", copies)));
  }

  private static JsonObject result(MemberView primary, boolean isChanged) {
    return new JsonObject()
        .withNumber("shard", primary.shardNumber())
        .with("primary", primary.member().id())
        .withNumber("epoch", primary.field("epoch"))
        .with("changed", isChanged);
  }
}
