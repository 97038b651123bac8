package io.trivet.cli.cluster;

import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.map.MapNode;
import io.trivet.storage.key.PlacementRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `kv cluster colocate`: lists, adds and removes placement rules.
@Command(
    name = "colocate",
    mixinStandardHelpOptions = true,
    description = {
      "Keeps all keys with a prefix in one shard, which makes requests on several of them faster."
          + " Without a pattern, lists the rules.",
      "It moves up to 20,000 keys or 32 MiB. All shards pause meanwhile, and cluster clients"
          + " reconnect."
    })
final class ClusterColocate implements Callable<Integer> {
  /// The shards first scan the names of all their keys.
  private static final int TIMEOUT_MS = 3_700_000;

  private static final int ATTEMPTS = 10;
  private static final long RETRY_MS = 500;
  private static final Pattern ADDRESS = Pattern.compile("[^*]+:\\d+|\\w+://[^*]+");

  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private ClusterOptions options = new ClusterOptions(new LoginOptions(timeout));
  @Mixin private JsonOption json = new JsonOption();

  @Parameters(
      arity = "0..*",
      paramLabel = "ADDRESS [PATTERN...]",
      hideParamSyntax = true,
      description =
          "The address or URL of any node, then prefixes such as 'locks:'. With 'cart:*:', each"
              + " cart stays together, and the carts are spread."
              + ClusterOptions.INSTEAD)
  private List<String> arguments = List.of();

  @Option(names = "--remove", description = "Remove these rules, and spread their keys again.")
  private boolean isRemoval;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean hasAddress = !options.isGiven() && !arguments.isEmpty();
    List<String> patterns = arguments.subList(hasAddress ? 1 : 0, arguments.size());
    if (isRemoval && patterns.isEmpty()) {
      throw options.misuse("--remove needs an address and a pattern");
    }
    if (!hasAddress && !patterns.isEmpty() && ADDRESS.matcher(patterns.getFirst()).matches()) {
      throw options.misuse(
          "an option already names the cluster; leave out the address, or end the pattern with *");
    }
    Lookout lookout = options.lookout(hasAddress ? arguments.getFirst() : null);
    String action = isRemoval ? "REMOVE" : patterns.isEmpty() ? "LIST" : "ADD";
    String[] command =
        Stream.concat(Stream.of("CLUSTER", "COLOCATE", action), patterns.stream())
            .toArray(String[]::new);
    String notes = isRemoval ? unknown(patterns, lookout) : "";
    List<String> rules = send(lookout, command);
    json.print(
        notes
            + (rules.isEmpty()
                ? "The cluster has no placement rules.\n"
                : "Placement rules:\n" + String.join("\n", rules).indent(2)),
        new JsonObject().with("rules", rules));
    return ExitCode.OK;
  }

  /// A line for each pattern that is no rule. That is no error, so that a removal can be repeated.
  private static String unknown(List<String> patterns, Lookout lookout)
      throws IOException, InterruptedException {
    List<String> rules = send(lookout, new String[] {"CLUSTER", "COLOCATE", "LIST"});
    return patterns.stream()
        .filter(
            each -> PlacementRules.isValid(each) && !rules.contains(PlacementRules.normalize(each)))
        .map("There is no rule %s to remove.\n"::formatted)
        .collect(Collectors.joining());
  }

  /// The command is idempotent, so it is repeated after a failover.
  private static List<String> send(Lookout lookout, String[] command)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      RespValue reply = ask(nodeWithPrimary(lookout), command);
      if (reply instanceof RespValue.Array(List<RespValue> items)) {
        List<String> rules = new ArrayList<>();
        for (RespValue item : items) {
          rules.add(item.text());
        }
        return rules;
      }
      String error =
          reply instanceof RespValue.Failure(String message)
              ? message
              : "unexpected reply " + reply;
      if (attempt == ATTEMPTS || !(error.startsWith("TRYAGAIN") || error.startsWith("INDOUBT"))) {
        throw new IOException(error.replaceFirst("^ERR ", ""));
      }
      Thread.sleep(RETRY_MS);
    }
  }

  private static RespValue ask(ClientPort node, String[] command) {
    try {
      return node.call(TIMEOUT_MS, command);
    } catch (IOException e) {
      return new RespValue.Failure(
          "INDOUBT The coordinator did not answer; repeat the command. " + e.getMessage());
    }
  }

  /// Without any primary, the node that was named gives the reason.
  private static ClientPort nodeWithPrimary(Lookout lookout) throws IOException {
    ClusterSurvey cluster = lookout.look();
    for (MapNode node : cluster.map().nodes()) {
      for (ShardView shard : cluster.shards()) {
        MemberView primary = shard.leader();
        if (primary != null && shard.isPrimary(node)) {
          return ClusterSurvey.port(node, primary.member().login());
        }
      }
    }
    return lookout.ports().getFirst();
  }
}
