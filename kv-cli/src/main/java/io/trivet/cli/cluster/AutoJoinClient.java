package io.trivet.cli.cluster;

import io.trivet.cli.cluster.ChangePlan.Result;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.web.JoinClient;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Creates, joins and rebalances a cluster from inside a node, for `cluster-nodes`.
public final class AutoJoinClient implements JoinClient {
  private static final long STEP_TIMEOUT_MS = 5_000;
  private static final List<String> REBALANCE = List.of("REBALANCE");

  /// @param node null if it did not answer, for the reason in `problem`
  private record Answer(@Nullable Founder node, String problem) {}

  /// @param problems a line for each node that did not answer
  private record Survey(List<Founder> answered, String problems) {}

  @Override
  public @Nullable ClusterMap find(Nodes nodes) throws IOException {
    Founder member = newestMember(survey(nodes));
    return member == null ? null : member.map();
  }

  @Override
  public void create(Nodes nodes) throws IOException {
    Founding founding = Founding.of(ports(nodes), null, null);
    if (founding.isBegun()) {
      return;
    }
    for (Founder founder : founding.founders()) {
      if (!founder.mayBootstrap()) {
        throw new IOException(
            founder.node().id()
                + " may still be checking that its backup-to is empty. If this persists, see its log:"
                + " it lacks cluster-nodes, cannot read backup-to or knows of an earlier cluster");
      }
    }
    NodeId first =
        Collections.min(founding.founders().stream().map(each -> each.node().id()).toList());
    if (!first.equals(nodes.self())) {
      throw new IOException("all listed nodes are empty, and " + first + " creates the cluster");
    }
    founding.adopt();
  }

  @Override
  public void join(Nodes nodes) throws IOException {
    Survey survey = survey(nodes);
    List<Founder> own =
        survey.answered().stream().filter(each -> each.node().id().equals(nodes.self())).toList();
    if (own.size() != 1) {
      throw new IOException(
          "exactly one address in cluster-nodes must answer as %s\n%s"
              .formatted(nodes.self(), survey.problems()));
    }
    LeaderClient cluster = leader(survey);
    JoiningNode joining = JoiningNode.check(cluster, own.getFirst().port());
    List<String> request = List.of("ADD-NODE", joining.offer());
    ChangePlan plan = cluster.plan(request, STEP_TIMEOUT_MS);
    joining.join();
    if (plan.result() == Result.PLANNED) {
      var _ = cluster.apply(request, plan, STEP_TIMEOUT_MS);
    }
  }

  @Override
  public void rebalance(Nodes nodes) throws IOException {
    LeaderClient cluster = leader(survey(nodes));
    String self = nodes.self().text();
    if (!cluster.hasReportOf(self, cluster.map().version())) {
      throw new IOException("the leader of the cluster map has no report of this node yet");
    }
    ChangePlan plan = cluster.plan(REBALANCE, STEP_TIMEOUT_MS);
    if (plan.result() == Result.PLANNED
        && plan.moves().stream().anyMatch(move -> move.to().equals(self))) {
      plan = cluster.apply(REBALANCE, plan, STEP_TIMEOUT_MS);
    }
    if (plan.result() == Result.RUNNING) {
      throw new IOException("a rebalance is running, which may not include this node");
    }
  }

  private static LeaderClient leader(Survey survey) throws IOException {
    Founder member = newestMember(survey);
    if (member == null) {
      throw new IOException("no node in cluster-nodes is in a cluster");
    }
    return new LeaderClient(Lookout.through(member.port()));
  }

  /// The node with the newest map; null only if all nodes answered without one.
  private static @Nullable Founder newestMember(Survey survey) throws IOException {
    List<Founder> members = survey.answered().stream().filter(each -> each.map() != null).toList();
    if (members.isEmpty()) {
      if (!survey.problems().isEmpty()) {
        throw new IOException(survey.problems());
      }
      return null;
    }
    Founder newest =
        Collections.max(members, Comparator.comparingLong(each -> map(each).version()));
    for (Founder member : members) {
      if (!map(member).isOfSameCluster(map(newest))) {
        throw new IOException(
            "%s and %s are in different clusters. Correct cluster-nodes"
                .formatted(member.port().address(), newest.port().address()));
      }
    }
    return newest;
  }

  private static ClusterMap map(Founder member) {
    return Objects.requireNonNull(member.map());
  }

  private static Survey survey(Nodes nodes) {
    List<Answer> answers = SideBySide.ask(ports(nodes), AutoJoinClient::ask);
    return new Survey(
        answers.stream().map(Answer::node).filter(Objects::nonNull).toList(),
        answers.stream()
            .filter(answer -> answer.node() == null)
            .map(Answer::problem)
            .collect(Collectors.joining("\n")));
  }

  private static Answer ask(ClientPort port) {
    try {
      return new Answer(Founder.ask(port), "");
    } catch (IOException e) {
      return new Answer(null, String.valueOf(e.getMessage()));
    }
  }

  private static List<ClientPort> ports(Nodes nodes) {
    Login login =
        Login.inNode("", nodes.password(), nodes.renames())
            .named("kv-join")
            .overNodeTls(nodes.tls(), "");
    return nodes.addresses().stream()
        .map(address -> new ClientPort(new ServerAddress(address.host(), address.port()), login))
        .toList();
  }
}
