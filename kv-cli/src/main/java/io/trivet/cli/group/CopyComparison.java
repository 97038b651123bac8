package io.trivet.cli.group;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Has the primary of one group compare the standby's copy with its own.
public final class CopyComparison {
  private static final int ANSWER_TIMEOUT_MS = 5_000;
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int LOOKS_A_LINE = 10;
  private static final String RUNNING = "running";

  private final PrintWriter out;
  private final PrintWriter progress;
  private final List<String> command;
  private final List<JsonObject> results = new ArrayList<>();

  /// @param slots `FIRST-LAST` or one slot; null for all
  /// @throws IOException if `slots` is neither
  public CopyComparison(@Nullable String slots, PrintWriter out, PrintWriter progress)
      throws IOException {
    this.out = out;
    this.progress = progress;
    this.command = command(slots);
  }

  /// Compares, and prints a line with the result.
  ///
  /// @return whether the copies were compared and are equal
  /// @throws IOException if no primary serves, or the primary refuses or stops answering
  public boolean run(GroupSurvey group) throws IOException {
    MemberView primary = group.primary();
    if (primary == null) {
      throw new IOException("no primary serves: there is nothing to compare with");
    }
    try (RespClient client = primary.member().connect(ANSWER_TIMEOUT_MS)) {
      expectText(client.call(command.toArray(new String[0])));
      return tell(primary, await(client));
    }
  }

  /// Records and prints that a shard could not be compared.
  public void skip(int shard, String reason) {
    out.printf("shard %d: not compared: %s%n", shard, reason);
    results.add(
        new JsonObject().with("shard", shard).with("state", "failed").with("reason", reason));
  }

  /// Records and prints that a shard has nothing to compare.
  public void skipSingleCopy(int shard) {
    String reason = "it has one copy";
    out.printf("shard %d: nothing to compare: %s%n", shard, reason);
    results.add(
        new JsonObject().with("shard", shard).with("state", "skipped").with("reason", reason));
  }

  /// One object for each comparison so far, for `--json`.
  public List<JsonObject> results() {
    return List.copyOf(results);
  }

  private static List<String> command(@Nullable String range) throws IOException {
    List<String> words = new ArrayList<>(List.of("VERIFY"));
    if (range != null) {
      String[] ends = range.split("-", -1);
      if (ends.length > 2) {
        throw new IOException("--slots expects FIRST-LAST, not '" + range + "'");
      }
      words.add(ends[0]);
      words.add(ends[ends.length - 1]);
    }
    return words;
  }

  private Map<String, String> await(RespClient client) throws IOException {
    for (int look = 1; ; look++) {
      Map<String, String> status = status(client);
      if (!RUNNING.equals(status.get("state"))) {
        return status;
      }
      if (look % LOOKS_A_LINE == 0) {
        progress.printf(
            "%s of %s slots, %s keys, %s ms%n",
            status.get("slots-done"),
            status.get("slots"),
            status.get("keys"),
            status.get("elapsed-ms"));
        progress.flush();
      }
      LockSupport.parkNanos(LOOK_NS);
    }
  }

  private boolean tell(MemberView view, Map<String, String> status) {
    results.add(json(view, status));
    out.print(view.heading());
    String primary = view.member().id();
    String standby = status.get("standby");
    switch (String.valueOf(status.get("state"))) {
      case "equal" ->
          out.printf(
              "%s equals %s: %s slots, %s keys, up to sequence %s, in %s ms%n",
              standby,
              primary,
              status.get("slots"),
              status.get("keys"),
              status.get("sequence"),
              status.get("elapsed-ms"));
      case "different" ->
          out.printf(
              "%s differs from %s in slot %s at sequence %s: digest %s instead of %s;"
                  + " it is not eligible for promotion until after a full resync%n",
              standby,
              primary,
              status.get("slot"),
              status.get("slot-sequence"),
              status.get("standby-digest"),
              status.get("primary-digest"));
      default -> out.printf("not compared: %s%n", status.get("reason"));
    }
    out.flush();
    return "equal".equals(status.get("state"));
  }

  private static JsonObject json(MemberView primary, Map<String, String> status) {
    String state = status.get("state");
    boolean isCompared = "equal".equals(state) || "different".equals(state);
    return new JsonObject()
        .withNumber("shard", primary.shardNumber())
        .with("state", isCompared ? state : "failed")
        .with("reason", isCompared ? null : status.get("reason"))
        .with("primary", primary.member().id())
        .with("standby", status.get("standby"))
        .withNumber("slots", status.get("slots"))
        .withNumber("keys", status.get("keys"))
        .withNumber("sequence", status.get("sequence"))
        .withNumber("differing_slot", "different".equals(state) ? status.get("slot") : null);
  }

  private static Map<String, String> status(RespClient client) throws IOException {
    RespValue reply = client.call("VERIFY", "STATUS");
    Map<String, String> fields = new HashMap<>();
    if (reply instanceof RespValue.Array(List<RespValue> items)) {
      for (int i = 0; i + 1 < items.size(); i += 2) {
        if (!(items.get(i + 1) instanceof RespValue.Array)) {
          fields.put(items.get(i).text(), items.get(i + 1).text());
        }
      }
    } else {
      expectText(reply);
    }
    return fields;
  }

  private static void expectText(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException("the primary answers: " + message);
    }
  }
}
