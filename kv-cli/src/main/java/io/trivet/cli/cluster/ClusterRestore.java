package io.trivet.cli.cluster;

import io.trivet.cli.backup.Backup;
import io.trivet.cli.backup.MomentOptions;
import io.trivet.cli.backup.Restore;
import io.trivet.cli.backup.ScratchOptions;
import io.trivet.cli.backup.TierRestore;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Confirmation;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.PasswordRefusedException;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.repository.RestorePlan;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `kv cluster restore`: restores a whole cluster onto empty running nodes.
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a cluster onto empty running nodes that have cluster-enabled yes.",
      "It restores up to the latest archived write, unless --to-time or --backup names another"
          + " point. It shows the plan and asks for confirmation. If it is interrupted, run it again."
    })
final class ClusterRestore implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Parameters(index = "0", paramLabel = "PLACE", description = Backup.PLACE)
  private String place = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "HOST:PORT",
      description =
          "Address or URL of every node, at least three. The nodes must reach each other at"
              + " these addresses. -h, -p or -u name one more, the first.")
  private List<String> addresses = List.of();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isAgreed;

  @Option(names = "--dry-run", description = "Print the plan, and change nothing.")
  private boolean isDryRun;

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private ScratchOptions scratch = new ScratchOptions();
  @Mixin private TierRestore tier = new TierRestore();
  @Mixin private JsonOption json = new JsonOption();
  @Mixin private TimeoutOption timeout = new TimeoutOption(600);
  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    RestoreRun run = prepare();
    JsonObject result = showPlan(run);
    if (isDryRun || !(run.founding().isBegun() || agrees())) {
      json.text().println("Nothing has been changed.");
      json.print(result.with("result", isDryRun ? "planned" : "declined"));
      return isDryRun ? ExitCode.OK : ExitCode.SOFTWARE;
    }
    try {
      run.upload(scratch, tier, line -> Printing.progress(spec, line));
    } catch (IOException e) {
      throw new IOException(
          FileFailure.text(e) + "\nFix that, then run the same command again to continue.", e);
    }
    start(run.founding());
    json.text()
        .println(
            "Cluster " + run.founding().map().clusterId() + " is restored and serves all slots.");
    json.text().println(Restore.BACK_UP_AGAIN);
    json.print(result.with("result", "done"));
    return ExitCode.OK;
  }

  private RestoreRun prepare() throws IOException {
    List<ClientPort> ports = new ArrayList<>();
    if (server.isGiven()) {
      ports.add(server.port(server.server(null), login));
    }
    for (String address : addresses) {
      ports.add(server.port(server.parse(address), login));
    }
    try {
      return RestoreRun.prepare(ports, place, moment);
    } catch (IOException e) {
      throw new IOException(FileFailure.text(e) + "\nNothing has been changed.", e);
    }
  }

  private JsonObject showPlan(RestoreRun run) {
    RestorePlan plan = run.plan();
    String point = plan == null ? null : moment.describe(plan, place);
    json.text().println(PlanText.of(run.founding().map()));
    json.text()
        .println(
            plan == null
                ? "An earlier run has uploaded all shards: nodes that lack the map get it now."
                : "Recovery point: %s\nUsers and shared settings are those of %s; repeat later changes."
                    .formatted(point, Instant.ofEpochMilli(plan.map().timeMs())));
    json.text().flush();
    return PlanText.json(run.founding().map())
        .with("backup", plan == null ? null : plan.backup().id())
        .with("recovery_point", point);
  }

  private boolean agrees() throws IOException {
    return isAgreed || Confirmation.ask("Restore this cluster?", System.in, json.text());
  }

  private void start(Founding founding) throws IOException {
    Printing.progress(spec, "starting the shards");
    founding.adopt();
    try {
      var _ = Founder.map(founding.founders().getFirst().port());
    } catch (IOException e) {
      if (e.getCause() instanceof PasswordRefusedException
          || String.valueOf(e.getMessage()).endsWith(Login.MISSING)) {
        throw new IOException(
            "the data is restored, but the restored users do not accept this login. Run kv cluster status with a password of the original cluster",
            e);
      }
    }
    founding.awaitServed(timeout.seconds());
  }
}
