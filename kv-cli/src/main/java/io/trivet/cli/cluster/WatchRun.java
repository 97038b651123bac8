package io.trivet.cli.cluster;

import io.trivet.cli.node.AtExit;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The options and steps with which a command waits for the cluster and reports the outcome.
final class WatchRun {
  /// How a command ended. The lower-case names are the `result` of `--json`.
  enum Outcome {
    DONE(true),
    UNCHANGED(true),
    /// A dry run.
    PLANNED(true),
    DECLINED(false),
    CANCELLED(false),
    /// The command gave up waiting.
    RUNNING(false),
    UNKNOWN(false);

    private final boolean isSuccess;

    Outcome(boolean isSuccess) {
      this.isSuccess = isSuccess;
    }
  }

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Mixin private TimeoutOption timeout = TimeoutOption.unlimited();
  @Mixin private JsonOption json = new JsonOption();

  private @Nullable ChangePlan plan;
  private @Nullable OperationStatus operation;

  /// Where text goes.
  PrintWriter out() {
    return json.text();
  }

  /// How long the operator is willing to wait.
  long timeoutMs() {
    return TimeUnit.SECONDS.toMillis(timeout.seconds());
  }

  /// Makes a plan part of the JSON result.
  void report(ChangePlan made) {
    plan = made;
  }

  /// Until it is closed, Ctrl-C and SIGTERM print that the cluster continues.
  AtExit announceInterrupt(LeaderClient cluster) {
    String text = "kv: interrupted. " + continuation(cluster);
    return new AtExit(() -> Printing.progress(spec, text));
  }

  /// Waits for the end of an operation, and returns the exit code.
  ///
  /// @param id of an operation that has been committed
  int follow(LeaderClient cluster, long id) throws IOException {
    Predicate<Activity> isOver = now -> now.mapVersion() >= id && !isOpen(now, id);
    Activity end = watch(cluster, isOver);
    OperationStatus newest = end.operation();
    operation = newest != null && newest.id() == id ? newest : null;
    if (!isOver.test(end)) {
      return giveUp(cluster);
    }
    if (newest == null || newest.id() != id) {
      return finish(
          Outcome.UNKNOWN,
          "The cluster no longer records this operation, so it may or may not have completed. See kv cluster status "
              + cluster.port().address());
    }
    return newest.status().equals("done")
        ? finish(Outcome.DONE, "Done: " + newest.summary() + ".")
        : finish(
            Outcome.CANCELLED,
            "Cancelled: %s. Moves that were completed, and stay: %d."
                .formatted(newest.command(), newest.doneMoves()));
  }

  /// Waits until the running moves of a cancelled operation are undone, and returns the exit code.
  int awaitUndone(LeaderClient cluster, ChangePlan cancel) throws IOException {
    Predicate<Activity> isOver =
        now ->
            now.mapVersion() >= cancel.mapVersion()
                && (now.isSettled() || now.openOperation() != null);
    Activity end = watch(cluster, isOver);
    OperationStatus newest = end.operation();
    operation = newest != null && newest.id() == cancel.operation() ? newest : null;
    return isOver.test(end)
        ? finish(Outcome.DONE, "The operation is cancelled. Completed moves stay.")
        : finish(
            Outcome.RUNNING,
            "The operation is cancelled, but moves are still being undone or repaired. See kv cluster status "
                + cluster.port().address());
  }

  /// Prints the result, and returns the exit code.
  int finish(Outcome outcome, String message) {
    out().println(message);
    json.print(
        new JsonObject()
            .with("result", outcome.name().toLowerCase(Locale.ROOT))
            .with("message", message)
            .with("plan", plan == null ? null : plan.json())
            .with("operation", operation == null ? null : operation.json()));
    return outcome.isSuccess ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static boolean isOpen(Activity now, long id) {
    OperationStatus open = now.openOperation();
    return open != null && open.id() == id;
  }

  private Activity watch(LeaderClient cluster, Predicate<Activity> isOver) throws IOException {
    out().flush();
    try {
      return new OperationWatch(cluster, line -> Printing.progress(spec, line))
          .until(isOver, timeoutMs());
    } catch (IOException e) {
      throw new IOException(e.getMessage() + "\n" + continuation(cluster), e);
    }
  }

  private int giveUp(LeaderClient cluster) {
    return finish(Outcome.RUNNING, "Stopped waiting. " + continuation(cluster));
  }

  private static String continuation(LeaderClient cluster) {
    return "The cluster continues what it has accepted. To watch it: kv cluster wait %1$s. To stop it: kv cluster cancel %1$s"
        .formatted(cluster.port().address());
  }
}
