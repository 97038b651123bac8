package io.trivet.cli.group;

import io.trivet.cli.group.Overview.Part;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.Printing;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// What `kv cluster upgrade-check` and `kv group upgrade-check` have in common: all but the way to
/// the nodes.
@Command(
    mixinStandardHelpOptions = true,
    description =
        "Shows the versions of the nodes, which of them may be stopped now, and the order of an upgrade.",
    footer = {
      "",
      "Exit code: 0 the node may be stopped, or without --node any one after its hand-over; 1 not now;"
          + " 3 the node has primaries, and nothing else stands in the way; 4 nothing is known to"
          + " stand in the way, but not all nodes tell whom they hear."
    })
public final class UpgradeCheck {
  private static final int HAS_PRIMARIES = 3;
  private static final int NOT_CHECKED = 4;
  private static final int HAND_OVER_MS = 30_000;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(names = "--node", paramLabel = "ID", description = "The node that is to be stopped next.")
  private @Nullable String node;

  @Option(
      names = "--hand-over",
      description =
          "With --node: hands its primaries over to their standbys, unless something stands in the way.")
  private boolean handsOver;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "For which it waits until nothing stands in the way, as for copies to get in sync.")
  private int waitSeconds;

  /// Looks, hands over if that was asked for, and prints what it found.
  ///
  /// @return the exit code
  public int run(Polling.Question<Overview> look) throws IOException {
    if (handsOver && node == null) {
      throw misuse("--hand-over needs --node: the node that is to be stopped");
    }
    PrintWriter out = Printing.out(spec);
    Polling.Question<UpgradePlan> plans = () -> new UpgradePlan(look.ask());
    long waitMs = TimeUnit.SECONDS.toMillis(waitSeconds);
    String id = node;
    int code;
    if (id == null) {
      UpgradePlan plan = Polling.await(plans, now -> now.isClear() || now.isRefused(), waitMs);
      out.print(plan.picture());
      code = plan.isClear() ? codeOfClear(plan) : ExitCode.SOFTWARE;
    } else {
      UpgradePlan plan =
          Polling.await(
              plans, now -> now.obstacles(known(now, id)).isEmpty() || now.isRefused(), waitMs);
      if (handsOver && plan.obstacles(id).isEmpty()) {
        plan = Polling.await(plans, now -> handOver(out, now, id), Math.max(waitMs, HAND_OVER_MS));
      }
      code = tell(out, plan, id);
    }
    out.flush();
    return code;
  }

  private static int codeOfClear(UpgradePlan plan) {
    return plan.caveat(null).isEmpty() ? ExitCode.OK : NOT_CHECKED;
  }

  private String known(UpgradePlan plan, String id) {
    List<String> ids = plan.view().nodes().stream().map(NodeView::id).toList();
    if (!ids.contains(id)) {
      throw misuse("there is no node " + id + ", only " + String.join(", ", ids));
    }
    return id;
  }

  /// Hands over what the node has, unless something stands in the way. A primary refuses while it
  /// has a proposal on its way, so that is said, and tried again.
  ///
  /// @return whether there was nothing to do
  private static boolean handOver(PrintWriter out, UpgradePlan plan, String id) {
    if (!plan.obstacles(id).isEmpty()) {
      return false;
    }
    List<Part> led = plan.view().ledBy(id);
    for (Part part : led) {
      try {
        out.println(HandOver.make(part.survey(), null, HandOver.TIMEOUT_SECONDS).line());
      } catch (IOException e) {
        out.println(part.name() + " is not handed over yet: " + e.getMessage());
      }
      out.flush();
    }
    return led.isEmpty();
  }

  private static int tell(PrintWriter out, UpgradePlan plan, String id) {
    List<String> obstacles = plan.obstacles(id);
    if (!obstacles.isEmpty()) {
      out.println(id + " must not be stopped now:");
      obstacles.forEach(obstacle -> out.println("  " + obstacle));
      return ExitCode.SOFTWARE;
    }
    String caveat = plan.caveat(id);
    if (!caveat.isEmpty()) {
      out.println(caveat);
    }
    if (!plan.primaries(id).isEmpty()) {
      out.println(
          id + " is primary of " + plan.primaries(id) + ": it may be stopped after --hand-over");
      return HAS_PRIMARIES;
    }
    out.println(id + " may be stopped " + (caveat.isEmpty() ? "now" : "if they do"));
    return caveat.isEmpty() ? ExitCode.OK : NOT_CHECKED;
  }

  private ParameterException misuse(String text) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), text);
  }
}
