package io.trivet.cli.cluster;

import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.NodeView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.PeerVersions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv finalize-upgrade`: ends the rollback period of a cluster, a group or a single node.
@Command(
    name = "finalize-upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "Activates the new version's features after an upgrade, which ends rollbacks.",
      "All nodes of the cluster or group must be running the new version. Without this command,"
          + " the directive finalize-upgrade-after decides when that happens."
    })
public final class FinalizeUpgrade implements Callable<Integer> {
  private static final int REQUEST_MS = 5_000;

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any node, 127.0.0.1:6379 by default.")
  private @Nullable String address;

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private LoginOptions login = new LoginOptions();
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    String obstacle =
        Polling.await(
            attempts(server.port(address, login)),
            String::isEmpty,
            TimeUnit.SECONDS.toMillis(timeout.seconds()));
    if (!obstacle.isEmpty()) {
      throw new IOException(
          "finalization was not confirmed within %d s: %s. Run kv doctor, and repeat this command"
              .formatted(timeout.seconds(), obstacle));
    }
    json.print("The upgrade is final.\n", new JsonObject().with("state", "final"));
    return ExitCode.OK;
  }

  /// Each attempt returns what is still missing, or the empty string once the upgrade is final.
  private static Polling.Question<String> attempts(ClientPort port) throws IOException {
    NodeInfo info = NodeInfo.ask(port);
    requireUpgraded(new NodeView(port.address().toString(), port, info));
    if (info.field("cluster_enabled").equals("1")) {
      Lookout lookout = Lookout.through(port);
      return () -> attempt(lookout.overview());
    }
    if (!info.field("group_id").isEmpty()) {
      GroupSurvey first = GroupSurvey.around(port.address(), port.login());
      return () -> attempt(Overview.of(first.again()));
    }
    return () -> isFinal(port) ? "" : request(port);
  }

  private static String attempt(Overview view) throws IOException {
    if (view.peerVersion() >= PeerVersions.KNOWN.newest()) {
      for (NodeView node : view.nodes()) {
        if (node.isUp() && !isFinal(node.port())) {
          return node.id() + " has not learned of it";
        }
      }
      return "";
    }
    for (NodeView node : view.nodes()) {
      requireUpgraded(node);
    }
    for (NodeView node : view.nodes()) {
      if (view.keepers().contains(node.id()) || !view.ledBy(node.id()).isEmpty()) {
        return request(node.port());
      }
    }
    return "the group has no primary";
  }

  private static void requireUpgraded(NodeView node) throws IOException {
    if (!node.isUp()) {
      throw new IOException(
          "finalizing needs all nodes, and %s is unavailable: %s"
              .formatted(node.id(), node.info().problem()));
    }
    if (node.release().isEmpty()) {
      throw new IOException(node.id() + " is not a Trivet server");
    }
    if (node.peerVersions().newest() < PeerVersions.KNOWN.newest()) {
      throw new IOException(
          node.id() + " is not upgraded. Upgrade it first, or remove its max-peer-version");
    }
  }

  private static String request(ClientPort port) throws IOException {
    return port.call(REQUEST_MS, "UPGRADE", "FINALIZE") instanceof RespValue.Failure(String message)
        ? message
        : "it was requested and may still complete, so do not roll back";
  }

  private static boolean isFinal(ClientPort port) throws IOException {
    return port.call(REQUEST_MS, "UPGRADE", "STATUS")
            instanceof RespValue.Array(List<RespValue> fields)
        && fields.size() > 1
        && fields.get(1).text().equals("final");
  }
}
