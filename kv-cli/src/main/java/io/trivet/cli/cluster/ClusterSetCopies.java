package io.trivet.cli.cluster;

import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv cluster set-copies`: gives every shard one, two or three copies.
@Command(
    name = "set-copies",
    mixinStandardHelpOptions = true,
    description = {
      "Sets the number of copies of every shard: 1, 2 or 3.",
      "A shard always has three members; those without a copy only vote."
    },
    footer = ChangeRun.FOOTER)
final class ClusterSetCopies implements Callable<Integer> {
  @Mixin private ClusterOptions options = new ClusterOptions(new LoginOptions());
  @Mixin private ChangeRun change = new ChangeRun(System.in);

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDRESS N",
      hideParamSyntax = true,
      description =
          "The address or URL of any node, then the number of copies." + ClusterOptions.INSTEAD)
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    ClusterOptions.Arguments given = options.split(arguments, "ADDRESS N");
    String copies = given.others().getFirst();
    if (!copies.matches("[123]")) {
      throw options.misuse("a shard has 1, 2 or 3 copies, not '" + copies + "'");
    }
    LeaderClient cluster = new LeaderClient(options.lookout(given.address()));
    return change.run(
        cluster, "set the copies of each shard to " + copies, List.of("SET-COPIES", copies), null);
  }
}
