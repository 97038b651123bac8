package io.trivet.cli.cluster;

import io.trivet.cli.bench.process.InfoFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The named values in a reply to CLUSTER PLAN, APPLY or PROGRESS. Unknown names are ignored.
record ReplyFields(Map<String, String> values) {
  private static final String REASON = "reason";

  /// Reads lines of `name:value`.
  static ReplyFields ofLines(String text) {
    return new ReplyFields(InfoFields.parse(text).fields());
  }

  /// Reads `name=value,name=value`. A `reason` comes last and may contain commas.
  static ReplyFields ofPairs(String line) {
    Map<String, String> values = new HashMap<>();
    String[] parts = line.split("(^|,)" + REASON + "=", 2);
    for (String pair : parts[0].split(",", -1)) {
      String[] sides = pair.split("=", 2);
      values.put(sides[0], sides.length == 2 ? sides[1] : "");
    }
    values.put(REASON, parts.length == 2 ? parts[1] : "");
    return new ReplyFields(values);
  }

  /// Empty if it is absent.
  String text(String name) {
    return values.getOrDefault(name, "");
  }

  /// 0 if it is absent.
  long number(String name) {
    return text(name).matches("-?\\d{1,18}") ? Long.parseLong(text(name)) : 0;
  }

  /// The values of `NAME0`, `NAME1` and so on.
  List<String> list(String name) {
    List<String> items = new ArrayList<>();
    while (values.containsKey(name + items.size())) {
      items.add(text(name + items.size()));
    }
    return items;
  }
}
