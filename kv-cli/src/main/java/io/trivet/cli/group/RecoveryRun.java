package io.trivet.cli.group;

import io.trivet.cli.group.RecoveryPlan.Promotion;
import io.trivet.cli.group.RecoveryPlan.Rebuild;
import io.trivet.cli.group.RecoverySurvey.Copy;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.WaitOptions;
import io.trivet.cli.resp.RespValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options and the course of `kv cluster recover` and `kv group recover`: plan, confirmation,
/// execution. The servers make every change and refuse one that is not needed, so a run that was
/// interrupted can be repeated.
public final class RecoveryRun {
  /// For the help of both commands.
  public static final String EXIT_CODES =
      "The timeout applies to each step. Exit code 0 only if it has recovered and every"
          + " slot is served; 1 also if no recovery is needed, and after --dry-run.";

  /// Longer than members that have just started take to resume, or to say why they wait.
  private static final int SETTLE_SECONDS = 15;

  private static final int REBUILD_TIMEOUT_MS = 30_000;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(names = "--yes", description = "Accept the loss in the plan without asking.")
  private boolean isConfirmed;

  @Option(names = "--dry-run", description = "Print the plan and change nothing.")
  private boolean isDryRun;

  @Mixin private WaitOptions timeout = new WaitOptions(120);
  @Mixin private JsonOption json = new JsonOption();

  /// The cluster or group that is to be recovered.
  public interface Target {
    /// Asks all nodes.
    Overview look() throws IOException;

    /// The nodes that had no map at the last look.
    default List<String> withoutMap() {
      return List.of();
    }

    /// Gives the cluster's map to one of those.
    default void giveMap(NodeView node) throws IOException {}
  }

  /// Runs to the end, and returns the exit code.
  ///
  /// @throws IOException if a step fails; the message says which
  public int run(Target target, InputStream in) throws IOException {
    int settleSeconds = Math.min(SETTLE_SECONDS, timeout.seconds());
    RecoveryPlan plan =
        Polling.await(
            () -> plan(target),
            RecoveryPlan::isSettled,
            TimeUnit.SECONDS.toMillis(settleSeconds),
            first ->
                Printing.progress(
                    spec, "Waiting up to %d s for %s.".formatted(settleSeconds, first.awaited())));
    int code = run(plan, target, in, json.text());
    json.print(plan.json().with("recovered", code == ExitCode.OK));
    return code;
  }

  private int run(RecoveryPlan plan, Target target, InputStream in, PrintWriter out)
      throws IOException {
    if (!plan.hasWork() && !plan.hasObstacle()) {
      return refuse(out, "No recovery is needed: every slot is served.");
    }
    out.println(plan.text());
    out.flush();
    if (!plan.hasWork() || isDryRun) {
      return refuse(out, plan.hasWork() ? "This was a dry run." : "There is nothing to do yet.");
    }
    if (!isConfirmed && !isAccepted(in, out)) {
      return refuse(out, "Not confirmed; --yes does not ask.");
    }
    if (!isConfirmed && !plan(target).text().equals(plan.text())) {
      return refuse(out, "The situation has changed since the plan; run the command again.");
    }
    execute(plan, target, out);
    out.println(plan.hasObstacle() ? "Recovered in part." : "Recovered: every slot is served.");
    out.flush();
    return plan.hasObstacle() ? ExitCode.SOFTWARE : ExitCode.OK;
  }

  private static RecoveryPlan plan(Target target) throws IOException {
    Overview overview = target.look();
    return new RecoveryPlan(RecoverySurvey.of(overview, target.withoutMap()));
  }

  private static int refuse(PrintWriter out, String why) {
    out.println(why + " Nothing has changed.");
    out.flush();
    return ExitCode.SOFTWARE;
  }

  private static boolean isAccepted(InputStream in, PrintWriter out) throws IOException {
    out.print("Recover, and accept this loss? Type yes: ");
    out.flush();
    String line = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
    return line != null && line.strip().equalsIgnoreCase("yes");
  }

  private void execute(RecoveryPlan plan, Target target, PrintWriter out) throws IOException {
    Overview overview = target.look();
    for (String node : plan.nodesWithoutMap()) {
      target.giveMap(overview.node(node));
    }
    for (Rebuild rebuild : plan.rebuilds()) {
      await(() -> rebuild(overview.node(rebuild.node()), rebuild));
      out.println(rebuild.name() + ": quorum rebuilt on " + rebuild.node());
      out.flush();
    }
    await(() -> promote(plan, target));
  }

  /// Repeats a step until it has no problem to report.
  private void await(Polling.Question<List<String>> step) throws IOException {
    List<String> problems =
        Polling.await(
            step,
            List::isEmpty,
            timeout.ms(),
            first ->
                Printing.progress(
                    spec,
                    "Waiting up to %d s: %s"
                        .formatted(timeout.seconds(), String.join("; ", first))));
    if (!problems.isEmpty()) {
      throw new IOException(
          "the recovery is not finished, and can be repeated: " + String.join("; ", problems));
    }
  }

  /// The node refuses until it has heard for itself that the others have lost their state. A former
  /// primary closes its clients when it sees the rebuilt epoch, this one included.
  private static List<String> rebuild(NodeView node, Rebuild rebuild) {
    try {
      RespValue reply =
          node.port().call(REBUILD_TIMEOUT_MS, "CLUSTER", "REBUILD-QUORUM", rebuild.groupId());
      return reply instanceof RespValue.Failure(String message)
          ? List.of(rebuild.name() + ": " + message)
          : List.of();
    } catch (IOException e) {
      return List.of(rebuild.name() + ": " + e.getMessage());
    }
  }

  /// Returns what is still not served. With an obstacle only the planned shards are waited for.
  private static List<String> promote(RecoveryPlan plan, Target target) throws IOException {
    List<String> problems = new ArrayList<>();
    List<Overview.Part> parts = target.look().parts();
    plan.promotions().stream()
        .filter(each -> parts.stream().noneMatch(part -> part.number() == each.shard()))
        .forEach(each -> problems.add("shard " + each.shard() + ": not in the cluster map yet"));
    for (Overview.Part part : parts) {
      Promotion planned =
          plan.promotions().stream()
              .filter(each -> each.shard() == part.number())
              .findAny()
              .orElse(null);
      if (part.survey().primary() == null && (planned != null || !plan.hasObstacle())) {
        String why = planned == null ? "no primary serves yet" : promote(part, planned);
        problems.add(part.name() + ": " + why);
      }
    }
    return problems;
  }

  private static String promote(Overview.Part part, Promotion planned) {
    for (MemberView copy : part.copies()) {
      if (copy.field("member_role").equals("primary")) {
        String refusal = copy.writeRefusal();
        return copy.member().id()
            + " is primary, but "
            + (refusal.isEmpty() ? "does not serve yet" : refusal);
      }
    }
    List<Copy> copies = RecoverySurvey.copies(part);
    Copy best = Copy.mostComplete(copies);
    if (best == null || !copies.stream().map(Copy::node).toList().containsAll(planned.awaited())) {
      return "waiting for the copy on " + String.join(" and ", planned.awaited());
    }
    GroupMember member =
        part.copies().stream()
            .map(MemberView::member)
            .filter(each -> each.id().equals(best.node()))
            .findAny()
            .orElseThrow();
    try {
      String confirmation = RecoverySurvey.ask(member, "FAILOVER", "FORCE").get("confirm_with");
      RecoverySurvey.ask(member, String.valueOf(confirmation).split(" ", -1));
      return member.id() + " is primary, but does not serve yet";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
