package io.trivet.cli.doctor;

import io.trivet.cli.cluster.LocalCluster;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.LocalGroup;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `kv doctor`: examines a node, a group or a cluster, and says what to do.
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = {
      "Checks a node, group or cluster, live or from its files, and suggests fixes.",
      "It checks versions, placement, lag, disk, memory, clocks, certificates, settings and"
          + " backups, and changes nothing."
    },
    footer = {"", "Exit code 0: healthy, even with advice. 1: a problem. 3: warnings only."})
public final class Doctor implements Callable<Integer> {

  @Spec private @Nullable CommandSpec spec;

  @Parameters(
      arity = "0..*",
      paramLabel = "HOST:PORT|FILE|DIR",
      description =
          "Address or URL of any running node, 127.0.0.1:6379 by default; or configuration"
              + " files of local nodes; or the directory of kv cluster start or kv group start.")
  private List<String> targets = List.of();

  @Option(
      names = "--set",
      paramLabel = "DIRECTIVE=VALUE",
      description =
          "With FILE: a directive from the node's command line, such as dir=/var/lib/trivet.")
  private List<String> directives = List.of();

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private LoginOptions login = new LoginOptions(timeout);
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    Checkup checkup = examine();
    json.print(checkup.page(), checkup.json());
    return checkup.exitCode();
  }

  private Checkup examine() throws IOException {
    server.exclude("HOST:PORT, FILE or DIR", !targets.isEmpty());
    List<Path> paths = targets.stream().map(Path::of).toList();
    if (!paths.isEmpty() && paths.stream().allMatch(Files::isRegularFile)) {
      return ofFiles(paths);
    }
    if (paths.size() > 1 || !directives.isEmpty()) {
      throw misuse("several arguments and --set require existing configuration files");
    }
    if (paths.isEmpty()) {
      return LiveExam.around(server.port(server.server(null), login));
    }
    if (Files.isDirectory(paths.getFirst())) {
      return ofFolder(paths.getFirst());
    }
    return LiveExam.around(server.port(address(targets.getFirst()), login));
  }

  private ServerUrl address(String text) {
    if (!text.contains("://") && !text.matches("[^/]*:\\d+")) {
      throw misuse(text + " is not HOST:PORT, a URL or an existing file");
    }
    try {
      return server.parse(text);
    } catch (IOException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
  }

  /// Live if a node of it runs.
  private Checkup ofFolder(Path folder) throws IOException {
    if (!LocalNodes.areIn(folder)) {
      throw misuse(
          "%s has no n1.conf. For the dir of a node: kv doctor FILE --set dir=%s"
              .formatted(folder, folder));
    }
    LocalNodes nodes;
    if (LocalCluster.exists(folder)) {
      LocalCluster cluster = LocalCluster.open(folder, login);
      nodes = cluster.nodes();
      if (nodes.isAnyRunning()) {
        return LiveExam.of(cluster.lookout());
      }
    } else {
      LocalGroup group = LocalGroup.open(folder, login);
      nodes = group.nodes();
      if (nodes.isAnyRunning()) {
        return LiveExam.of(Overview.of(GroupSurvey.of(group.members())));
      }
    }
    return ofFiles(
        nodes.all().stream().map(node -> LocalNode.configFile(folder, node.id())).toList());
  }

  private Checkup ofFiles(List<Path> files) {
    List<String> words = directives.stream().flatMap(each -> Stream.of("--set", each)).toList();
    return FileExam.of(files, words, System.currentTimeMillis());
  }

  private ParameterException misuse(String text) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), text);
  }
}
