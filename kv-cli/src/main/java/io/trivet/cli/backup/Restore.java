package io.trivet.cli.backup;

import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.storage.repository.RestorePlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `kv restore`: makes data of a backup, and of the log behind it.
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a backup or a point in time, into a data directory or a running server.",
      "A running target may have any number of shards."
    })
public final class Restore implements Callable<Integer> {
  /// The last line of a restore after which the archive starts new timelines.
  public static final String BACK_UP_AGAIN =
      "Until the next backup, new writes may not be restorable. Run kv backup once the data is served, unless it is on a single node or a cluster with backup-every and archive-log.";

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "PLACE", description = Backup.PLACE)
  private String place = "";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The empty data directory of a stopped node.")
  private @Nullable Path dir;

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "With --dir: the cluster node to restore.")
  private @Nullable String node;

  @Option(
      names = "--address",
      paramLabel = "ID=HOST:PORT[@PEER_PORT]",
      description = "With --node: a node's new address. Repeatable; give the same on all nodes.")
  private List<String> addresses = new ArrayList<>();

  @Option(
      names = "--into",
      paramLabel = "HOST:PORT",
      description = "Instead of --dir: address or URL of an empty, running node, group or cluster.")
  private @Nullable String into;

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private LoginOptions login = new LoginOptions(timeout);
  @Mixin private ScratchOptions scratch = new ScratchOptions();
  @Mixin private TierRestore tier = new TierRestore();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Printing.out(spec);
    boolean isIntoServer = into != null || server.isGiven();
    if (node == null && !addresses.isEmpty()) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(), "--address needs --dir and --node");
    }
    if (dir != null && !isIntoServer) {
      RestorePlan plan = moment.choose(place);
      new FolderRestore(plan, moment.describe(plan, place), dir, tier, out).run(node, addresses);
    } else if (isIntoServer && dir == null && node == null) {
      ClientPort target = server.port(into, login);
      RestorePlan plan = moment.choose(place);
      out.println(moment.describe(plan, place));
      Pouring pouring =
          new Pouring(
              target,
              TimeUnit.SECONDS.toMillis(timeout.seconds()),
              line -> Printing.progress(spec, line));
      out.println(pouring.run(plan.shards(), scratch.parent()));
    } else {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "give either --dir, with --node in a cluster, or --into");
    }
    return ExitCode.OK;
  }
}
