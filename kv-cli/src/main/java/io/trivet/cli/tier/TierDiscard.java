package io.trivet.cli.tier;

import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.tier.LostKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv tier discard`.
@Command(
    name = "discard",
    mixinStandardHelpOptions = true,
    description = {
      "Lists or deletes the keys whose changes wait for a missing or corrupt pack.",
      "First try to repair the packs with kv tier verify, or fail over to a copy that has the keys. Exits with 1 if any remain."
    })
final class TierDiscard implements Callable<Integer> {
  /// A node first asks the store for each deferred key.
  private static final int TIMEOUT_MS = 3_600_000;

  @Option(
      names = "--accept-loss",
      description = "Delete the keys that a primary has lost, on all copies.")
  private boolean isLossAccepted;

  @Mixin private TierNodes nodes = new TierNodes();
  @Mixin private JsonOption json = new JsonOption();

  private final List<JsonObject> keys = new ArrayList<>();
  private int deleted;

  @Override
  public Integer call() throws IOException {
    TierNodes.Found found = nodes.find(json.text()::println);
    found.unknown().forEach(line -> json.text().println("not checked: " + line));
    Map<TierNodes.Node, List<String>> remaining = new LinkedHashMap<>();
    // A reply has a limited number of keys, and a deletion also ends a standby's deferral.
    for (int before = -1; deleted > before; ) {
      before = deleted;
      for (TierNodes.Node node : found.tiered()) {
        remaining.put(node, ask(node));
      }
    }
    remaining.forEach((node, lines) -> lines.forEach(line -> report(node, line)));
    if (!isLossAccepted && !keys.isEmpty()) {
      json.text()
          .printf(
              "Listed %d of %d deferred keys. A copy that does not list a key may have its value: fail over to it instead.%n",
              keys.size(),
              found.tiered().stream().mapToLong(node -> node.number("deferred_keys")).sum());
    }
    json.text().printf("%d keys deleted, %d remain%n", deleted, keys.size() - deleted);
    json.print(new JsonObject().with("keys", keys).with("not_checked", found.unknown()));
    return keys.size() == deleted && found.unknown().isEmpty()
        ? ExitCode.OK
        : ExitStatus.FAILURE.code();
  }

  /// Reports the deleted keys at once, and returns the lines of the others.
  private List<String> ask(TierNodes.Node node) throws IOException {
    List<String> others = new ArrayList<>();
    for (String line : node.ask(TIMEOUT_MS, "TIER", isLossAccepted ? "DISCARD" : "LOST")) {
      if (line.startsWith(LostKey.State.DELETED + " ")) {
        deleted++;
        report(node, line);
      } else if (line.startsWith(LostKey.State.UNCONFIRMED + " ")) {
        report(node, line);
      } else {
        others.add(line);
      }
    }
    return others;
  }

  private void report(TierNodes.Node node, String line) {
    String[] fields =
        new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
            .split(" ", 4);
    json.text()
        .printf(
            "%s: %sdatabase %s, key %s: %s%n",
            node.port().address(),
            fields[1].equals("0") ? "" : "shard " + fields[1] + ", ",
            fields[2],
            fields[3],
            describe(LostKey.State.valueOf(fields[0])));
    keys.add(
        new JsonObject()
            .with("address", node.port().address().toString())
            .withNumber("shard", fields[1])
            .withNumber("database", fields[2])
            .with("key", fields[3])
            .with("state", fields[0].toLowerCase(Locale.ROOT)));
  }

  private static String describe(LostKey.State state) {
    return switch (state) {
      case LOST -> "lost on the primary; --accept-loss deletes it";
      case WAITING -> "waits for the store or for another key; see kv tier status";
      case DELETED -> "deleted";
      case UNCONFIRMED -> "deleted, unless a failover has rolled that back; run this again";
      case RESERVED -> "reserved by a transaction across shards; repair the pack or fail over";
      case STANDBY ->
          "lost on a standby; if the primary has it, overwrite it there or replace this node";
      case RENAMED ->
          "renamed or moved while it was unreadable; only a flush of the database removes it";
      case MIRRORED -> "mirrored; remove the link, or reseed it if it covers the whole database";
      case BUSY -> "not deleted because the shard is busy; try again";
    };
  }
}
