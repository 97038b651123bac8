package io.trivet.cli.cluster;

import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.ServerUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The flags that name a cluster: its directory, or the address of any node.
final class ClusterOptions {
  /// Ends the help of arguments that [#split] reads.
  static final String INSTEAD = " Omit ADDRESS if an option names the cluster.";

  /// A subcommand's positional arguments.
  ///
  /// @param address of any node; null if a flag names the cluster
  record Arguments(@Nullable String address, List<String> others) {}

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory of a local cluster (default: " + LocalCluster.FOLDER + ").")
  private @Nullable Path dir;

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private LoginOptions login;

  ClusterOptions(LoginOptions login) {
    this.login = login;
  }

  /// Whether a flag names the cluster.
  boolean isGiven() {
    return dir != null || server.isGiven();
  }

  /// Separates the cluster's address from the other arguments. No cluster is assumed, so that a
  /// forgotten argument cannot shift the others.
  ///
  /// @param form the names of all arguments, one of which is `ADDRESS`
  Arguments split(List<String> arguments, String form) {
    List<String> names = List.of(form.split(" ", -1));
    if (arguments.size() != names.size() - (isGiven() ? 1 : 0)) {
      throw misuse("give " + form + "; omit ADDRESS only with --dir, -h, -p or -u");
    }
    List<String> others = new ArrayList<>(arguments);
    return new Arguments(isGiven() ? null : others.remove(names.indexOf("ADDRESS")), others);
  }

  /// Reads the address or URL of a further node.
  ServerUrl parse(String address) throws IOException {
    return server.parse(address);
  }

  /// Refuses an address in place of a node's ID, which is how swapped arguments look.
  String nodeId(String argument) {
    if (argument.contains(":")) {
      throw misuse("NODE_ID is a name that kv cluster status lists, not an address");
    }
    return argument;
  }

  /// A usage error of the subcommand.
  ParameterException misuse(String text) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), text);
  }

  /// @param address the subcommand's own argument; null if it was not given
  Lookout lookout(@Nullable String address) throws IOException {
    server.exclude("--dir", dir != null);
    if (address == null && !server.isGiven()) {
      Path folder = Objects.requireNonNullElse(dir, Path.of(LocalCluster.FOLDER));
      return LocalCluster.openRunning(folder, login).lookout();
    }
    return Lookout.through(server.port(address, login));
  }
}
