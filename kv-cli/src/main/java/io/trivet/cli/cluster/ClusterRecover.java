package io.trivet.cli.cluster;

import io.trivet.cli.group.NodeView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.group.RecoveryRun;
import io.trivet.cli.group.RecoveryScope;
import io.trivet.cli.node.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `kv cluster recover`: brings back every shard that waits for an operator, and the map.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Recovers a cluster that has lost a copy or a quorum.",
      "It prints what each shard may lose and asks for confirmation. First start nodes that"
          + " have lost their disk with an empty dir, then name a node that has kept its disk.",
      RecoveryRun.EXIT_CODES
    })
final class ClusterRecover implements Callable<Integer> {

  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions());
  @Mixin private RecoveryRun recovery = new RecoveryRun();

  @Override
  public Integer call() throws IOException {
    return recovery.run(new Nodes(target.lookout()), System.in);
  }

  /// The nodes of the cluster's map.
  private static final class Nodes implements RecoveryRun.Target {
    private final Lookout lookout;
    private final RecoveryScope scope = new RecoveryScope();
    private List<String> withoutMap = List.of();

    Nodes(Lookout lookout) {
      this.lookout = lookout;
    }

    @Override
    public Overview look() throws IOException {
      ClusterSurvey survey = lookout.look();
      Overview overview = lookout.overview(survey);
      scope.requireOneCluster(lookout.ports().getFirst(), survey.map(), overview, Founder::map);
      withoutMap =
          overview.nodes().stream()
              .filter(node -> node.info().problem().endsWith(ClusterSurvey.NO_MAP))
              .map(NodeView::id)
              .toList();
      return overview;
    }

    @Override
    public List<String> withoutMap() {
      return withoutMap;
    }

    @Override
    public void giveMap(NodeView node) throws IOException {
      var _ = Founder.ask(node.port()).adopt(lookout.look().map());
    }
  }
}
