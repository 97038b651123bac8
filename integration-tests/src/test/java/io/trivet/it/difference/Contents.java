package io.trivet.it.difference;

import io.trivet.it.wire.Quoted;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// All that a server holds in some databases: type, encoding and value of each key, the groups and
/// producers of a stream, and the expiry of keys and fields.
final class Contents {
  private Contents() {}

  /// One key.
  ///
  /// @param expiresAtMs of the key and then of its sorted fields; -1 for never
  record Held(String text, List<Long> expiresAtMs) {
    boolean isSame(Held other) {
      return text.equals(other.text)
          && IntStream.range(0, expiresAtMs.size())
              .allMatch(i -> Canonical.isNearMs(expiresAtMs.get(i), other.expiresAtMs.get(i)));
    }
  }

  /// Reads them by database and key. Resets the connection first.
  ///
  /// @param encoded the types whose encoding is compared
  static Map<String, Held> of(Wire wire, List<Integer> databases, Set<String> encoded)
      throws IOException {
    wire.call("RESET");
    Map<String, Held> contents = new TreeMap<>();
    for (int database : databases) {
      wire.send(List.of("SELECT", "" + database));
      wire.send(List.of("KEYS", "*"));
      wire.read();
      List<String> keys = wire.read().children().stream().map(WireReply::text).toList();
      List<String> types = types(wire, keys);
      List<Held> values = values(wire, keys, types, encoded);
      for (int i = 0; i < keys.size(); i++) {
        contents.put(database + " " + Quoted.of(keys.get(i)), values.get(i));
      }
    }
    return contents;
  }

  private static List<String> types(Wire wire, List<String> keys) throws IOException {
    for (String key : keys) {
      wire.send(List.of("TYPE", key));
    }
    List<String> types = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      types.add(wire.read().text());
    }
    return types;
  }

  private static List<Held> values(
      Wire wire, List<String> keys, List<String> types, Set<String> encoded) throws IOException {
    for (int i = 0; i < keys.size(); i++) {
      wire.send(List.of("OBJECT", "ENCODING", keys.get(i)));
      wire.send(List.of("PEXPIRETIME", keys.get(i)));
      wire.send(question(types.get(i), keys.get(i)));
    }
    List<WireReply> replies = new ArrayList<>();
    while (replies.size() < 3 * keys.size()) {
      replies.add(wire.read());
    }
    List<Held> values = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      String type = types.get(i);
      String encoding = encoded.contains(type) ? replies.get(3 * i).text() : "";
      encoding = encoding.replace("listpackex", "listpack"); // Redis never changes back
      List<WireReply> times = new ArrayList<>(List.of(replies.get(3 * i + 1)));
      WireReply value = replies.get(3 * i + 2);
      if (type.equals("hash")) {
        times.addAll(fieldExpiries(wire, keys.get(i), value.children()));
      }
      values.add(
          new Held(
              type + " " + encoding + " " + value(type, value),
              times.stream().map(time -> Long.parseLong(time.text())).toList()));
    }
    return values;
  }

  private static List<WireReply> fieldExpiries(Wire wire, String key, List<WireReply> pairs)
      throws IOException {
    int count = pairs.size() / 2;
    List<String> request = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + count));
    IntStream.range(0, count).mapToObj(i -> pairs.get(2 * i).text()).sorted().forEach(request::add);
    wire.send(request);
    return wire.read().children();
  }

  private static List<String> question(String type, String key) {
    return switch (type) {
      case "list" -> List.of("LRANGE", key, "0", "-1");
      case "hash" -> List.of("HGETALL", key);
      case "set" -> List.of("SMEMBERS", key);
      case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
      case "stream" -> List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
      default -> List.of("GET", key);
    };
  }

  private static String value(String type, WireReply reply) {
    return switch (type) {
      case "hash" -> Canonical.pairs(reply).toString();
      case "set" -> Canonical.texts(reply).toString();
      case "zset" -> withRoundedScores(reply.children());
      case "stream" -> StreamReplies.withoutClock(reply).toString();
      default -> reply.toString();
    };
  }

  /// STOREDIST may differ in the last digits.
  private static String withRoundedScores(List<WireReply> pairs) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < pairs.size(); i += 2) {
      double score = Double.parseDouble(pairs.get(i + 1).text().replace("inf", "Infinity"));
      String rounded = score == Math.rint(score) ? "" + (score + 0.0) : "%.6g".formatted(score);
      text.append(pairs.get(i)).append(' ').append(rounded).append(' ');
    }
    return text.toString();
  }
}
