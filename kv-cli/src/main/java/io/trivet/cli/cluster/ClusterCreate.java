package io.trivet.cli.cluster;

import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Confirmation;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.WaitOptions;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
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

/// `kv cluster create`: makes a cluster of nodes that wait for one.
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a cluster from running nodes that have cluster-enabled yes.",
      "It shows the shard placement and asks for confirmation. If it is interrupted, run it"
          + " again."
    })
final class ClusterCreate implements Callable<Integer> {
  private final InputStream answers;

  @Spec private @Nullable CommandSpec spec;

  @Parameters(
      arity = "1..*",
      paramLabel = "HOST:PORT",
      description =
          "Address or URL of every node, at least three. The nodes must reach each other at"
              + " these addresses. -h, -p or -u name one more, the first.")
  private List<String> addresses = List.of();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Number of shards; one per node by default.")
  private @Nullable Integer shards;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "Copies of each shard: 1, 2 or 3 (default: 2).")
  private @Nullable Integer copies;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isAgreed;

  @Mixin private WaitOptions timeout = new WaitOptions(60);

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private LoginOptions login = new LoginOptions();

  ClusterCreate() {
    this(System.in);
  }

  /// @param answers of the user, a line each
  ClusterCreate(InputStream answers) {
    this.answers = answers;
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Printing.out(spec);
    Founding founding = plan();
    out.println(PlanText.of(founding.map()));
    if (founding.isBegun()) {
      out.println("This cluster already exists: nodes that lack its map get it now.");
    } else {
      SharedSettings.overruled(founding.founders()).forEach(out::println);
      if (!isAgreed && !Confirmation.ask("Create this cluster?", answers, out)) {
        out.println("Nothing has been changed.");
        return ExitCode.SOFTWARE;
      }
    }
    founding.adopt();
    founding.awaitServed(timeout.seconds());
    out.println("Cluster " + founding.map().clusterId() + " serves all slots.");
    return ExitCode.OK;
  }

  private Founding plan() throws IOException {
    try {

      List<ClientPort> ports = new ArrayList<>();
      if (server.isGiven()) {
        ports.add(server.port(server.server(null), login));
      }
      for (String address : addresses) {
        ports.add(server.port(server.parse(address), login));
      }
      return Founding.of(ports, shards, copies);
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(FileFailure.text(e) + "\nNothing has been changed.", e);
    }
  }
}
