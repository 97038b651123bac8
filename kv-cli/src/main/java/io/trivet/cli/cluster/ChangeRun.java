package io.trivet.cli.cluster;

import io.trivet.cli.cluster.ChangePlan.Result;
import io.trivet.cli.cluster.WatchRun.Outcome;
import io.trivet.cli.node.AtExit;
import io.trivet.cli.node.Confirmation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options and steps that all commands share which change a cluster: plan, confirm, apply and
/// wait.
final class ChangeRun {
  /// For the help of each command.
  static final String FOOTER =
      "%nIt prints the plan, asks for confirmation, and waits until the change is complete. The"
          + " cluster does the work, and continues if the command is interrupted or a node fails."
          + " Exit code 0: the change is complete, was not needed, or was only planned with"
          + " --dry-run.";

  private static final List<String> CANCEL = List.of("CANCEL");

  /// Long enough for the election of a leader, and for a joining node to get the map.
  private static final long STEP_TIMEOUT_MS = 30_000;

  private final InputStream answers;

  @Option(names = "--dry-run", description = "Print the plan, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isAgreed;

  @Mixin private WatchRun watch = new WatchRun();

  /// @param answers of the operator, a line each
  ChangeRun(InputStream answers) {
    this.answers = answers;
  }

  /// Carries out a request, and returns the exit code.
  ///
  /// @param title the request in a few words
  /// @param request as CLUSTER PLAN takes it
  /// @param joining the node that the request adds; null if it adds none
  /// @throws IOException if the cluster refuses it or cannot be reached
  int run(LeaderClient cluster, String title, List<String> request, @Nullable JoiningNode joining)
      throws IOException {
    ChangePlan plan = cluster.plan(request, stepMs());
    PrintWriter out = watch.out();
    if (plan.result() == Result.PLANNED) {
      watch.report(plan);
      out.print(plan.text(title));
    } else if (plan.result() == Result.RUNNING) {
      out.println("This operation is already running.");
    }
    if (isDryRun) {
      return plan.result() == Result.UNCHANGED
          ? unchanged(plan)
          : watch.finish(Outcome.PLANNED, "Nothing has been changed.");
    }
    if (plan.result() == Result.PLANNED && !isAgreed && !Confirmation.ask("Go on?", answers, out)) {
      return watch.finish(
          Outcome.DECLINED, "Nothing has been changed. In a script, confirm with --yes.");
    }
    out.flush();
    try (AtExit _ = watch.announceInterrupt(cluster)) {
      return carryOut(cluster, request, plan, joining);
    }
  }

  /// Cancels the open operation, and returns the exit code.
  int cancel(LeaderClient cluster) throws IOException {
    OperationStatus open = Activity.of(cluster.map()).openOperation();
    return run(
        cluster, "cancel " + (open == null ? "the operation" : open.command()), CANCEL, null);
  }

  private int carryOut(
      LeaderClient cluster, List<String> request, ChangePlan plan, @Nullable JoiningNode joining)
      throws IOException {
    if (joining != null) {
      joining.join();
    }
    ChangePlan applied =
        plan.result() == Result.PLANNED ? cluster.apply(request, plan, stepMs()) : plan;
    if (applied.result() == Result.APPLIED) {
      watch.report(applied);
    }
    if (joining != null && (applied.operation() == 0 || applied.result() == Result.APPLIED)) {
      joining.awaitMap(stepMs());
    }
    if (joining != null && applied.operation() == 0) {
      joining.awaitReport(applied.mapVersion(), stepMs());
    }
    if (applied.result() == Result.UNCHANGED) {
      return unchanged(applied);
    }
    if (joining != null && applied.operation() == 0) {
      return watch.finish(Outcome.DONE, "Done: " + joining.id() + " has joined the cluster.");
    }
    return request.equals(CANCEL)
        ? watch.awaitUndone(cluster, applied)
        : watch.follow(cluster, applied.operation());
  }

  private int unchanged(ChangePlan plan) {
    return watch.finish(Outcome.UNCHANGED, "Nothing to do: " + plan.reason() + ".");
  }

  private long stepMs() {
    return Math.min(STEP_TIMEOUT_MS, watch.timeoutMs());
  }
}
