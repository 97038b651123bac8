package io.trivet.cli.mirror;

import io.trivet.cli.log.QuotedText;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.runner.LinkSite;
import io.trivet.storage.key.KeyScope;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `kv mirror status`: the links of one site.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the state and lag of each link of a Trivet site.",
      "Exits with 1 if a link is broken or more than a minute behind."
    })
final class MirrorStatus implements Callable<Integer> {
  private static final long MAX_HEALTHY_LAG_MS = 60_000;
  private static final int SHOWN_PREFIX_BYTES = 40;

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any node (default: 127.0.0.1:6379).")
  private @Nullable String address;

  @Option(names = "--watch", description = "Repeat every second until interrupted.")
  private boolean watches;

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private LoginOptions login = new LoginOptions(timeout);
  @Mixin private JsonOption json = new JsonOption();

  /// A link on one shard.
  private record Row(int shard, LinkDefinition link, LinkReport.Status status) {
    boolean isBroken() {
      return !status.problem().isEmpty();
    }

    String kind() {
      return link.kind().name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  public Integer call() throws IOException {
    SiteAddress site =
        new SiteAddress(List.of(server.port(address, login)), Login.MISSING, json.text()::println);
    boolean isHealthy = show(site);
    while (watches) {
      LinkAttempt.sleep(1_000);
      try {
        show(site);
      } catch (IOException e) {
        json.text().println("waiting: " + e.getMessage());
      }
    }
    return isHealthy ? ExitCode.OK : ExitStatus.FAILURE.code();
  }

  private boolean show(SiteAddress named) throws IOException {
    Comparator<Row> worstLast =
        Comparator.comparing(Row::isBroken)
            .thenComparing(row -> !row.status.state().equals("following"))
            .thenComparingLong(row -> row.status.retainedBytes())
            .thenComparingLong(row -> row.status.lagMs());
    Map<String, Row> worst = new TreeMap<>();
    try (LinkSite site = named.connect()) {
      for (LinkReport shard : site.reports()) {
        shard
            .links()
            .forEach(link ->
                worst.merge(
                    link.state().name(),
                    new Row(shard.shard(), link.state().definition(), shard.status(link)),
                    BinaryOperator.maxBy(worstLast)));
      }
    }
    List<Row> rows = List.copyOf(worst.values());
    json.print(
        rows.isEmpty() ? named.name() + " has no links.\n" : text(rows),
        new JsonObject().with("links", rows.stream().map(MirrorStatus::json).toList()));
    return rows.stream()
        .noneMatch(row -> row.isBroken() || row.status.lagMs() > MAX_HEALTHY_LAG_MS);
  }

  private static String text(List<Row> rows) {
    List<List<String>> lines =
        new ArrayList<>(
            List.of(List.of("link", "kind", "role", "state", "lag", "retained WAL", "keys")));
    StringBuilder problems = new StringBuilder();
    for (Row row : rows) {
      LinkReport.Status status = row.status;
      lines.add(
          List.of(
              status.name(),
              row.kind(),
              status.role(),
              status.state(),
              Amounts.time(status.lagMs() / 1e3),
              Amounts.bytes((double) status.retainedBytes()),
              keys(row.link.scope())));
      if (row.isBroken()) {
        problems.append("%s: %s%n".formatted(status.name(), status.problem()));
      } else if (status.lagMs() > MAX_HEALTHY_LAG_MS) {
        problems.append(
            "%s: the target is behind, most of all on shard %d. Check that kv mirror run is running, and see its output%n"
                .formatted(status.name(), row.shard));
      }
    }
    return Columns.render(lines) + problems;
  }

  private static String keys(KeyScope scope) {
    String prefixes =
        scope.prefixes().stream()
            .map(prefix -> QuotedText.of(prefix, SHOWN_PREFIX_BYTES))
            .collect(Collectors.joining(" "));
    return (prefixes.isEmpty() ? "all" : prefixes)
        + (scope.databases().isEmpty() ? "" : " in databases " + scope.databases());
  }

  private static JsonObject json(Row row) {
    return new JsonObject()
        .with("name", row.status.name())
        .with("kind", row.kind())
        .with("role", row.status.role())
        .with("state", row.status.state())
        .with("lag_ms", row.status.lagMs())
        .with("retained_bytes", row.status.retainedBytes())
        .with("slowest_shard", row.shard)
        .with("databases", row.link.scope().databases())
        .with(
            "prefixes",
            row.link.scope().prefixes().stream()
                .map(prefix -> new String(prefix.array(), StandardCharsets.UTF_8))
                .toList())
        .with("fence_after_ms", row.link.fenceAfterMs())
        .withText("problem", row.status.problem());
  }
}
