package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `kv cluster reshard`: splits shards while they serve.
@Command(
    name = "reshard",
    mixinStandardHelpOptions = true,
    description = {
      "Splits shards while they serve. Shards cannot merge again.",
      "Keys of different slots that shared a shard may then be in two, so that a transaction,"
          + " script or multi-key command on them becomes slower. The plan says whether"
          + " clients have sent such requests."
    },
    footer = ChangeRun.FOOTER)
final class ClusterReshard implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private ChangeRun change;

  @Option(names = "--shards", paramLabel = "N", description = "Split until there are N shards.")
  private @Nullable Integer shards;

  @Option(
      names = "--shard",
      paramLabel = "K",
      description = "Instead of --shards: split shard K in halves.")
  private @Nullable Integer shard;

  ClusterReshard() {
    this(System.in);
  }

  /// @param answers of the operator, a line each
  ClusterReshard(InputStream answers) {
    change = new ChangeRun(answers);
  }

  @Override
  public Integer call() throws IOException {
    if (shards != null && shard == null && shards > 0) {
      return run("split into " + shards + " shards", List.of("RESHARD", shards.toString()));
    }
    if (shard != null && shards == null && shard > 0) {
      return run("split shard " + shard, List.of("SPLIT", shard.toString()));
    }
    throw new ParameterException(
        Objects.requireNonNull(spec).commandLine(),
        "give either --shards N or --shard K, with a number from 1");
  }

  private int run(String title, List<String> request) throws IOException {
    return change.run(new LeaderClient(target.lookout()), title, request, null);
  }
}
