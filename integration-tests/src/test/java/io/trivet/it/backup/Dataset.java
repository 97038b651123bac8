package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Writes keys of every type to each quarter of the slots and to several databases, and reads
/// everything back as a client would.
public final class Dataset {
  /// Hash tags, one in each quarter of the slots.
  static final List<String> TAGS = List.of("b", "c", "d", "a");

  private static final List<String> DATABASES = List.of("0", "1", "15");
  private static final String FLUSHED_DATABASE = "1";
  private static final String HOUR_MS = "3600000";

  /// Enough for the large encodings, and for several pages of a list or stream.
  private static final int ELEMENTS = 300;

  private Dataset() {}

  /// Adds, changes and deletes keys and function libraries, differently in each round.
  public static void change(Wire wire, int round) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    for (String database : DATABASES) {
      commands.add(List.of("SELECT", database));
      if (database.equals(FLUSHED_DATABASE)) {
        commands.add(List.of("FLUSHDB"));
        TAGS.forEach(tag -> commands.add(List.of("SET", round + "{" + tag + "}", "until a flush")));
      } else {
        TAGS.forEach(tag -> commands.addAll(changes("{" + tag + "}", round)));
      }
    }
    String code = "#!lua name=lib%d\nredis.register_function('f%<d', function() return %<d end)";
    commands.add(List.of("FUNCTION", "LOAD", code.formatted(round)));
    if (round > 2) {
      commands.add(List.of("FUNCTION", "DELETE", "lib" + (round - 1)));
    }
    for (List<String> command : commands) {
      wire.send(command);
    }
    for (List<String> command : commands) {
      WireReply reply = wire.read();
      assertThat(reply.isError()).as("%s: %s", command.getFirst(), reply).isFalse();
    }
  }

  private static List<List<String>> changes(String tag, int round) {
    List<List<String>> all = new ArrayList<>();
    all.add(List.of("SET", "new" + round + tag, "v" + round, "PX", HOUR_MS));
    all.add(List.of("DEL", "new" + (round - 1) + tag));
    all.add(List.of("INCRBY", "counter" + tag, "" + round));
    all.add(List.of("APPEND", "text" + tag, ("" + round).repeat(10_000)));
    all.add(List.of("PFADD", "visitors" + tag, "v" + round));
    for (String size : List.of("small", "large")) {
      List<String> elements =
          IntStream.range(0, size.equals("small") ? 3 : ELEMENTS)
              .mapToObj(i -> round + "." + i + "0".repeat(30))
              .toList();
      List<String> pairs = elements.stream().flatMap(each -> List.of(each, each).stream()).toList();
      all.add(command("RPUSH", size + "list" + tag, elements));
      all.add(List.of("LPOP", size + "list" + tag));
      all.add(command("SADD", size + "set" + tag, elements));
      all.add(command("ZADD", size + "zset" + tag, pairs));
      all.add(List.of("ZPOPMIN", size + "zset" + tag));
      all.add(command("HSET", size + "hash" + tag, pairs));
      all.add(List.of("HPEXPIRE", size + "hash" + tag, HOUR_MS, "FIELDS", "1", elements.get(1)));
      all.add(List.of("PEXPIRE", size + "set" + tag, HOUR_MS));
    }
    for (int i = 1; i <= ELEMENTS / 2; i++) {
      all.add(List.of("XADD", "stream" + tag, round + "-" + i, "field", "value" + i));
    }
    all.add(List.of("XGROUP", "CREATE", "stream" + tag, "group" + round, "0"));
    all.add(
        List.of(
            "XREADGROUP",
            "GROUP",
            "group" + round,
            "c",
            "COUNT",
            "2",
            "STREAMS",
            "stream" + tag,
            ">"));
    return all;
  }

  private static List<String> command(String name, String key, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(name, key));
    command.addAll(arguments);
    return command;
  }

  /// The libraries, and all keys except those of a [Ledger], each with its expiry and a hash of its
  /// value.
  public static SortedMap<String, String> read(Wire wire) throws IOException {
    SortedMap<String, String> all = new TreeMap<>();
    for (String database : DATABASES) {
      wire.call("SELECT", database);
      List<WireReply> keys = wire.call("KEYS", "*").children();
      all.put(database + " DBSIZE minus KEYS", "" + (number(wire.call("DBSIZE")) - keys.size()));
      for (WireReply key : keys) {
        if (!key.text().startsWith(Ledger.PREFIX)) {
          String expiry = wire.call("PEXPIRETIME", key.text()).text();
          all.merge(
              database + " " + key.text(),
              expiry + " " + value(wire, key.text()).hashCode(),
              (_, _) -> "listed twice");
        }
      }
    }
    all.put("libraries", sorted(wire.call("FUNCTION", "LIST", "WITHCODE")).toString());
    wire.call("SELECT", "0");
    return all;
  }

  private static long number(WireReply reply) {
    return Long.parseLong(reply.text());
  }

  private static String value(Wire wire, String key) throws IOException {
    String type = wire.call("TYPE", key).text();
    return switch (type) {
      case "string" -> wire.call("GET", key).text();
      case "list" -> wire.call("LRANGE", key, "0", "-1").text();
      case "set" -> sorted(wire.call("SMEMBERS", key)).toString();
      case "zset" -> wire.call("ZRANGE", key, "0", "-1", "WITHSCORES").text();
      case "hash" -> hash(wire, key);
      case "stream" ->
          wire.call("XRANGE", key, "-", "+").text()
              + wire.call("XINFO", "GROUPS", key).text()
              + wire.call("XPENDING", key, "group1").text();
      default -> throw new AssertionError(key + " has the type " + type);
    };
  }

  private static String hash(Wire wire, String key) throws IOException {
    List<String> fields = sorted(wire.call("HKEYS", key));
    List<String> counted = command("FIELDS", "" + fields.size(), fields);
    wire.send(command("HMGET", key, fields));
    wire.send(command("HPEXPIRETIME", key, counted));
    return fields + wire.read().text() + wire.read().text();
  }

  private static List<String> sorted(WireReply reply) {
    return reply.children().stream().map(WireReply::text).sorted().toList();
  }
}
