package io.trivet.cli.tier;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.gc.ReferenceList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// `kv tier status`.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows local and remote bytes, requests and latency for each node.",
      "Exits with 1 if a node has a problem."
    })
final class TierStatus implements Callable<Integer> {
  @Mixin private TierNodes nodes = new TierNodes();
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    TierNodes.Found found = nodes.find(json.text()::println);
    List<String> problems = new ArrayList<>(found.unknown());
    List<List<String>> table =
        new ArrayList<>(
            List.of(
                List.of(
                    "node",
                    "local",
                    "limit",
                    "remote",
                    "garbage",
                    "GET",
                    "PUT",
                    "LIST",
                    "DELETE",
                    "errors",
                    "mean read")));
    String location = found.tiered().getFirst().text("to");
    for (TierNodes.Node node : found.tiered()) {
      table.add(row(node));
      problems(node, location)
          .forEach(problem -> problems.add(node.port().address() + ": " + problem));
    }
    List<String> abandoned = problems.isEmpty() ? abandoned(found) : List.of();
    json.print(
        "tier-to "
            + location
            + "\n"
            + Columns.render(table)
            + Stream.concat(problems.stream(), abandoned.stream())
                .map(line -> line + "\n")
                .collect(Collectors.joining()),
        new JsonObject()
            .with("nodes", found.tiered().stream().map(TierStatus::json).toList())
            .with("problems", problems)
            .with("abandoned_holders", abandoned));
    return problems.isEmpty() ? ExitCode.OK : ExitStatus.FAILURE.code();
  }

  private static List<String> row(TierNodes.Node node) {
    List<String> row = new ArrayList<>(List.of(node.port().address().toString()));
    Stream.of("local", "local_limit", "remote", "garbage")
        .forEach(name -> row.add(Amounts.bytes((double) node.number(name + "_bytes"))));
    Stream.of("get_requests", "put_requests", "list_requests", "delete_requests", "errors")
        .forEach(name -> row.add(node.text(name)));
    row.add(Amounts.time(node.number("mean_read_usec") / 1e6));
    return row;
  }

  private static List<String> problems(TierNodes.Node node, String location) {
    List<String> problems = new ArrayList<>();
    if (!node.text("to").equals(location)) {
      problems.add("tier-to is " + node.text("to") + ", but must be equal on all nodes");
    }
    if (!node.text("problem").isEmpty()) {
      problems.add(node.text("problem"));
    }
    if (node.number("missing_packs") > 0) {
      problems.add(
          node.text("missing_packs")
              + " packs are missing. Run kv tier verify --repair-from PLACE");
    }
    if (node.number("deferred_keys") > 0) {
      problems.add(
          node.text("deferred_keys")
              + " keys have changes that wait for their remote values, and the WAL grows meanwhile");
    }
    return problems;
  }

  private static List<String> abandoned(TierNodes.Found found) throws IOException {
    List<String> lists = new ArrayList<>(found.tiered().getFirst().ask("TIER", "LISTS"));
    Set<String> present = found.ownLists();
    lists.retainAll(
        found.tiered().getFirst().ask("TIER", "LISTS")); // some may have been superseded meanwhile

    return lists.stream()
        .map(list -> list.split(" ", -1))
        .filter(words -> !present.contains(words[0]))
        .map(words ->
            "holder %s (node '%s', shard %s) keeps packs for a directory that none of these nodes has. If that is gone for good, run kv tier forget %s --holder %1$s"
                .formatted(
                    ReferenceList.holderOf(words[0]),
                    words[1],
                    words[2],
                    found.tiered().getFirst().port().address()))
        .distinct()
        .toList();
  }

  private static JsonObject json(TierNodes.Node node) {
    JsonObject object = new JsonObject().with("address", node.port().address().toString());
    for (String field : node.fields().keySet()) {
      object =
          node.text(field).matches("\\d{1,18}")
              ? object.with(field, node.number(field))
              : object.with(field, node.text(field));
    }
    return object;
  }
}
