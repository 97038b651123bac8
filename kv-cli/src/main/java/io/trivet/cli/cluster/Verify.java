package io.trivet.cli.cluster;

import io.trivet.cli.group.CopyComparison;
import io.trivet.cli.group.GroupTarget;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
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

/// `kv verify`: compares the copies of a group, or of every shard of a cluster.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Compares the copies of a group or of each shard, slot by slot, while they serve.",
      "Given a cluster's node port or directory, it compares every shard.",
      "Exit code 0: all copies are equal; a shard with one copy is skipped. 1: a slot differs, or a"
          + " shard could not be compared."
    })
public final class Verify implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private GroupTarget target = new GroupTarget(new LoginOptions(timeout));
  @Mixin private JsonOption json = new JsonOption();

  @Option(
      names = "--slots",
      paramLabel = "FIRST-LAST",
      description = "Slot range to compare, inclusive; all 16384 by default.")
  private @Nullable String slots;

  @Option(
      names = "--shard",
      paramLabel = "N",
      description = "Compare only this shard of a cluster.")
  private @Nullable Integer shard;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = json.text();
    CopyComparison comparison = new CopyComparison(slots, out, Printing.err(spec));
    List<ShardView> shards = shards();
    if (shard != null && shards.isEmpty()) {
      throw new IOException("--shard needs a cluster, but this is a standalone group or node");
    }
    boolean isEqual =
        shards.isEmpty() ? comparison.run(target.view()) : compareAll(shards, comparison, out);
    json.print(new JsonObject().with("equal", isEqual).with("shards", comparison.results()));
    return isEqual ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /// The shards of the cluster that was named; none if a group or a shard port was named.
  private List<ShardView> shards() throws IOException {
    ClientPort port = target.port();
    if (port == null) {
      Path dir = Objects.requireNonNull(target.dir());
      return LocalCluster.exists(dir)
          ? selected(LocalCluster.openRunning(dir, target.login()).lookout().look())
          : List.of();
    }
    NodeInfo info = NodeInfo.ask(port);
    if (!info.isAnswer()) {
      throw new IOException(info.problem());
    }
    if (!info.field("cluster_enabled").equals("1")) {
      return List.of();
    }
    List<ShardView> shards = selected(Lookout.through(port).look());
    return shard == null && shards.stream().anyMatch(each -> isShardPort(each, info))
        ? List.of()
        : shards;
  }

  private List<ShardView> selected(ClusterSurvey cluster) throws IOException {
    return shard == null ? cluster.shards() : List.of(cluster.shard(shard));
  }

  /// Compares what the ports report, since the user's address may differ from that in the map. In
  /// doubt it is a node port, so that a part is never taken for the whole.
  private static boolean isShardPort(ShardView shard, NodeInfo port) {
    return shard.group().members().stream()
        .anyMatch(copy ->
            copy.field("run_id").equals(port.field("run_id"))
                && copy.field("tcp_port").equals(port.field("tcp_port")));
  }

  /// A shard that cannot be compared does not keep the others from being compared.
  private static boolean compareAll(
      List<ShardView> shards, CopyComparison comparison, PrintWriter out) {
    int equal = 0;
    int single = 0;
    for (ShardView shard : shards) {
      if (shard.group().members().size() == 1 && shard.group().primary() != null) {
        comparison.skipSingleCopy(shard.shard().number());
        single++;
        continue;
      }
      try {
        equal += comparison.run(shard.group()) ? 1 : 0;
      } catch (IOException e) {
        comparison.skip(shard.shard().number(), String.valueOf(e.getMessage()));
      }
    }
    String note = single == 0 ? "" : "; " + single + " with one copy";
    out.printf("%d of %d shards compared and equal%s%n", equal, shards.size(), note);
    out.flush();
    return equal + single == shards.size();
  }
}
