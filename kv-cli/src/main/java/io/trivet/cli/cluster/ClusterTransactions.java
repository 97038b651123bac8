package io.trivet.cli.cluster;

import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `kv cluster transactions`: lists prepared transactions, and resolves one whose home is lost.
@Command(
    name = "transactions",
    mixinStandardHelpOptions = true,
    description = {
      "Lists the prepared cross-shard transactions, or resolves one whose coordinator is lost.",
      "They resolve automatically when their coordinating shard is back. The list exits with code 1"
          + " if a transaction is overdue or a shard has no primary."
    })
final class ClusterTransactions implements Callable<Integer> {
  private static final int TIMEOUT_MS = 15_000;

  @Spec private @Nullable CommandSpec spec;
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private ClusterTarget target = new ClusterTarget(new LoginOptions(timeout));
  @Mixin private JsonOption json = new JsonOption();

  @Option(names = "--commit", paramLabel = "ID", description = "Apply this overdue transaction.")
  private @Nullable String commit;

  @Option(names = "--abort", paramLabel = "ID", description = "Discard this overdue transaction.")
  private @Nullable String abort;

  @Option(
      names = "--accept-loss",
      description =
          "Needed with --commit and --abort: the transaction may end up applied on only some of its"
              + " shards.")
  private boolean acceptsLoss;

  @Override
  public Integer call() throws IOException {
    String id = commit != null ? commit : abort;
    if ((commit != null && abort != null) || acceptsLoss != (id != null)) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "to resolve a transaction, give either --commit or --abort, and --accept-loss");
    }
    ClusterSurvey cluster = target.lookout().look();
    List<PreparedView> prepared = prepared(cluster);
    return id == null ? list(cluster, prepared) : resolve(cluster, prepared, id);
  }

  /// Of the shards that have a primary, the oldest first.
  private static List<PreparedView> prepared(ClusterSurvey cluster) throws IOException {
    return SideBySide.require(
            cluster.shards().stream().filter(shard -> shard.leader() != null).toList(),
            shard ->
                PreparedView.parse(shard.shard().number(), send(shard, "CLUSTER", "TRANSACTIONS")))
        .stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparingLong(PreparedView::ageMs).reversed())
        .toList();
  }

  private int list(ClusterSurvey cluster, List<PreparedView> prepared) {
    List<List<String>> rows = new ArrayList<>(List.of(PreparedView.HEADING));
    prepared.forEach(each -> rows.add(each.row()));
    String none =
        withoutPrimary(cluster).isEmpty()
            ? "No transaction is prepared.\n"
            : "Found no prepared transaction, but not every shard could be asked.\n";
    print(
        cluster,
        prepared.isEmpty() ? none : Columns.render(rows),
        new JsonObject().with("transactions", prepared.stream().map(PreparedView::json).toList()));
    boolean isWell =
        withoutPrimary(cluster).isEmpty() && prepared.stream().noneMatch(PreparedView::isOverdue);
    return isWell ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private int resolve(ClusterSurvey cluster, List<PreparedView> prepared, String id)
      throws IOException {
    List<PreparedView> parts = prepared.stream().filter(each -> each.id().equals(id)).toList();
    requireOrphaned(cluster, parts, id);
    String resolution = commit != null ? "commit" : "abort";
    List<Integer> resolved = new ArrayList<>();
    for (PreparedView part : parts) {
      RespValue reply =
          send(cluster.shard(part.shard()), "CLUSTER", "RESOLVE-TRANSACTION", id, resolution);
      if (reply instanceof RespValue.Failure(String message)) {
        throw new IOException(
            "shard %d: %s. Resolved so far on the shards %s; repeat the command"
                .formatted(part.shard(), message, resolved));
      }
      resolved.add(part.shard());
    }
    print(
        cluster,
        "%s %s on the shards %s.\n"
            .formatted(commit != null ? "Committed" : "Aborted", id, resolved),
        new JsonObject().with("id", id).with("resolution", resolution).with("shards", resolved));
    return ExitCode.OK;
  }

  private static void requireOrphaned(ClusterSurvey cluster, List<PreparedView> parts, String id)
      throws IOException {
    if (parts.isEmpty()) {
      throw new IOException("no shard that has a primary has prepared the transaction " + id);
    }
    int coordinator = parts.getFirst().coordinator();
    if (!withoutPrimary(cluster).contains(coordinator)) {
      throw new IOException(
          "shard %d coordinates %s and has a primary, which will resolve it. Check kv cluster status"
              .formatted(coordinator, id));
    }
    if (!parts.stream().allMatch(PreparedView::isOverdue)) {
      throw new IOException(id + " is not overdue yet; its coordinator may be failing over");
    }
  }

  private void print(ClusterSurvey cluster, String text, JsonObject result) {
    List<Integer> unseen = withoutPrimary(cluster);
    String note = "The shards " + unseen + " have no primary, so their transactions are unknown.\n";
    json.print(
        unseen.isEmpty() ? text : text + note, result.with("shards_without_primary", unseen));
  }

  private static List<Integer> withoutPrimary(ClusterSurvey cluster) {
    return cluster.shards().stream()
        .filter(shard -> shard.leader() == null)
        .map(shard -> shard.shard().number())
        .toList();
  }

  private static RespValue send(ShardView shard, String... command) throws IOException {
    MemberView primary = Objects.requireNonNull(shard.leader());
    return new ClientPort(primary.member().client(), primary.member().login())
        .call(TIMEOUT_MS, command);
  }
}
