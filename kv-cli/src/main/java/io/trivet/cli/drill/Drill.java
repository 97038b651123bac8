package io.trivet.cli.drill;

import io.trivet.cli.cluster.LocalCluster;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.Shard;
import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `kv drill`: faults on a node of a running cluster or group of this machine, under writes.
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description = {
      "Injects faults into a primary of a local cluster or group.",
      "Clients write meanwhile. It prints how long each shard acknowledged no write, and"
          + " checks for lost writes.",
      "Exit code 1 if an acknowledged write is lost, or none is acknowledged within the"
          + " timeout after a fault."
    })
public final class Drill implements Callable<Integer> {

  private static final long STEADY_NS = TimeUnit.SECONDS.toNanos(1);

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      defaultValue = LocalCluster.FOLDER,
      paramLabel = "DIR",
      description = "Directory of the cluster or group (default: ${DEFAULT-VALUE}).")
  private Path dir = Path.of("");

  @Option(
      names = "--fault",
      split = ",",
      defaultValue = "kill,pause",
      paramLabel = "FAULT",
      description = "Faults to inject in turn: kill or pause (default: ${DEFAULT-VALUE}).")
  private List<Fault> faults = List.of();

  @Option(
      names = "--rounds",
      defaultValue = "4",
      paramLabel = "N",
      description = "Number of faults (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--duration",
      defaultValue = "0",
      paramLabel = "SECONDS",
      description = "Keep injecting faults for this long, even after --rounds.")
  private int durationSeconds;

  @Option(
      names = "--connections",
      defaultValue = "4",
      paramLabel = "N",
      description = "Writing clients per shard (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Mixin private TimeoutOption timeout = new TimeoutOption(30);
  @Mixin private LoginOptions login = new LoginOptions();

  @Override
  public Integer call() throws IOException {
    DrillGround ground = DrillGround.open(dir, login);
    for (Shard shard : ground.shards()) {
      if (shard.copies().size() < 2) {
        throw new IOException(
            shard.name()
                + " has one copy, so it cannot fail over. Run kv cluster set-copies first");
      }
    }
    DrillRun run = new DrillRun(ground, connections, Printing.out(spec));
    run.writeDuring((ledger, report) -> rounds(ground, ledger, report));
    return run.check() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private void rounds(DrillGround ground, DrillLedger ledger, DrillReport report)
      throws IOException {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(durationSeconds);
    LocalNode victim = null;
    for (int i = 0; i < rounds || System.nanoTime() - deadlineNs < 0; i++) {
      LockSupport.parkNanos(STEADY_NS);
      victim = ground.victim(ground.whole(), victim);
      round(ground, victim, faults.get(i % faults.size()), ledger, report);
    }
  }

  /// Makes a fault on a node, waits until each shard has acknowledged a write, and takes the fault
  /// back.
  private void round(
      DrillGround ground, LocalNode victim, Fault fault, DrillLedger ledger, DrillReport report)
      throws IOException {
    ProcessHandle process = victim.process();
    if (process == null) {
      throw new IOException(victim.id() + " answers, but was not started from this directory");
    }
    long startedNs = System.nanoTime();
    fault.begin(process);
    List<Long> gapsNs = new ArrayList<>();
    try {
      for (DrillLedger.Watch watch : ledger.watch(startedNs, System.nanoTime())) {
        gapsNs.add(watch.awaitNs(TimeUnit.SECONDS.toMillis(timeout.seconds())));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      fault.end(victim, process);
    }
    List<GroupSurvey> views = ground.views();
    List<DrillReport.Gap> gaps = new ArrayList<>();
    for (int i = 0; i < gapsNs.size(); i++) {
      MemberView primary = views.get(i).primary();
      gaps.add(
          new DrillReport.Gap(
              ground.shards().get(i).name(),
              gapsNs.get(i),
              primary == null ? "-" : primary.member().id()));
    }
    report.round(fault, victim.id(), gaps);
  }
}
