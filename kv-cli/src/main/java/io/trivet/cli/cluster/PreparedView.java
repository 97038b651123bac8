package io.trivet.cli.cluster;

import io.trivet.cli.log.QuotedText;
import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One entry of a shard's reply to CLUSTER TRANSACTIONS.
///
/// @param keys the first ones, quoted and shortened
record PreparedView(int shard, ReplyFields fields, List<String> keys) {
  static final List<String> HEADING =
      List.of("transaction", "shard", "coordinator", "age", "overdue", "keys");

  private static final int MOST_KEY_BYTES = 64;

  /// Reads a reply in RESP2.
  static List<PreparedView> parse(int shard, RespValue reply) throws IOException {
    List<PreparedView> all = new ArrayList<>();
    for (RespValue entry : items(shard, reply)) {
      List<RespValue> pairs = items(shard, entry);
      Map<String, String> fields = new HashMap<>();
      List<String> keys = new ArrayList<>();
      for (int i = 0; i + 1 < pairs.size(); i += 2) {
        if (pairs.get(i).text().equals("keys")) {
          for (RespValue key : items(shard, pairs.get(i + 1))) {
            if (key instanceof RespValue.Bulk(Bytes bytes)) {
              keys.add(QuotedText.of(bytes, MOST_KEY_BYTES));
            }
          }
        } else if (!(pairs.get(i + 1) instanceof RespValue.Array)) {
          fields.put(pairs.get(i).text(), pairs.get(i + 1).text());
        }
      }
      all.add(new PreparedView(shard, new ReplyFields(fields), keys));
    }
    return all;
  }

  private static List<RespValue> items(int shard, RespValue value) throws IOException {
    return switch (value) {
      case RespValue.Array(List<RespValue> items) -> items;
      case RespValue.Failure(String message) ->
          throw new IOException("shard " + shard + ": " + message);
      default -> throw new IOException("shard " + shard + ": unexpected reply " + value);
    };
  }

  String id() {
    return fields.text("id");
  }

  int coordinator() {
    return (int) fields.number("coordinator");
  }

  long ageMs() {
    return fields.number("age_ms");
  }

  boolean isOverdue() {
    return fields.number("overdue") == 1;
  }

  private boolean isOfWholeShard() {
    return fields.number("whole_shard") == 1;
  }

  /// The cells below [#HEADING].
  List<String> row() {
    long more = fields.number("key_count") - keys.size();
    return List.of(
        id(),
        Integer.toString(shard),
        "shard " + coordinator(),
        Amounts.time(ageMs() / 1000.0),
        isOverdue() ? "yes" : "no",
        isOfWholeShard()
            ? "all"
            : String.join(" ", keys) + (more > 0 ? " and " + more + " more" : ""));
  }

  /// For `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("id", id())
        .with("shard", shard)
        .with("coordinator", coordinator())
        .with("age_ms", ageMs())
        .with("overdue", isOverdue())
        .with("whole_shard", isOfWholeShard())
        .with("key_count", fields.number("key_count"))
        .with("quoted_keys", keys);
  }
}
