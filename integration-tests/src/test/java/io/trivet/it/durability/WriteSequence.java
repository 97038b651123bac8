package io.trivet.it.durability;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.XPendingParams;
import redis.clients.jedis.resps.StreamGroupInfo;
import redis.clients.jedis.resps.Tuple;

/// The writes of one connection, as a function of their number, and what they leave behind.
///
/// ```
/// number % 14    write, with round = number / 14
/// 0              SET    string:<round>  <round>
/// 1              INCR   counter
/// 2              RPUSH  list  <round>
/// 3              HSET   hash  <round>  <round>
/// 4              SADD   set   <round>
/// 5              ZADD   zset  <round>  <round>
/// 6              EXPIRE string:<round> in a day
/// 7              DEL    string:<round - KEPT>
/// 8              XADD   stream  <round + 1>
/// 9              XREADGROUP of the entry <round>; in the first round XGROUP CREATE
/// 10             XACK   stream  <round - KEPT>
/// 11             HEXPIRE hash  <round> in a day
/// 12             EVAL   of DECR source, INCR target
/// 13             FUNCTION LOAD of a function that returns <round + 1>
/// ```
///
/// A connection's writes take effect in their order, so that after a crash the keys hold what the
/// first p writes left, p being at least the number acknowledged and at most the number sent.
///
/// @param prefix of all keys; no other sequence has it
record WriteSequence(String prefix) {
  private static final int KINDS = 14;
  private static final int KEPT = 50;
  private static final String A_DAY = "86400";
  private static final String NIL = "nil";
  private static final String GROUP = "group";
  private static final String MOVE =
      "redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])";

  /// Write number `number`, given to whatever sends commands.
  <T> T write(long number, BiFunction<Command, String[], T> send) {
    long round = number / KINDS;
    String value = Long.toString(round);
    return switch ((int) (number % KINDS)) {
      case 0 -> send.apply(Command.SET, words(string(round), value));
      case 1 -> send.apply(Command.INCR, words(prefix + "counter"));
      case 2 -> send.apply(Command.RPUSH, words(prefix + "list", value));
      case 3 -> send.apply(Command.HSET, words(prefix + "hash", value, value));
      case 4 -> send.apply(Command.SADD, words(prefix + "set", value));
      case 5 -> send.apply(Command.ZADD, words(prefix + "zset", value, value));
      case 6 -> send.apply(Command.EXPIRE, words(string(round), A_DAY));
      case 7 -> send.apply(Command.DEL, words(string(round - KEPT)));
      case 8 -> send.apply(Command.XADD, words(stream(), id(round + 1), "round", value));
      case 9 ->
          round == 0
              ? send.apply(Command.XGROUP, words("CREATE", stream(), GROUP, "0"))
              : send.apply(
                  Command.XREADGROUP,
                  words("GROUP", GROUP, "c", "COUNT", "1", "STREAMS", stream(), ">"));
      case 10 -> send.apply(Command.XACK, words(stream(), GROUP, id(Math.max(0, round - KEPT))));
      case 11 -> send.apply(Command.HEXPIRE, words(prefix + "hash", A_DAY, "FIELDS", "1", value));
      case 12 -> send.apply(Command.EVAL, words(MOVE, "2", prefix + "source", prefix + "target"));
      default -> send.apply(Command.FUNCTION, words("LOAD", "REPLACE", library(round + 1)));
    };
  }

  /// What the server answers to that write, if all before it took effect.
  Object reply(long number) {
    long round = number / KINDS;
    return switch ((int) (number % KINDS)) {
      case 0 -> "OK";
      case 1, 2, 12 -> round + 1;
      case 7 -> round >= KEPT ? 1L : 0L;
      case 8 -> id(round + 1);
      case 9 ->
          round == 0
              ? "OK"
              : List.of(
                  List.of(
                      stream(), List.of(List.of(id(round), List.of("round", "" + (round - 1))))));
      case 10 -> round > KEPT ? 1L : 0L;
      case 11 -> List.of(1L);
      case 13 -> function();
      default -> 1L;
    };
  }

  /// How many of the first writes the server's keys show. Keys that no such number explains are
  /// told as an AssertionError.
  ///
  /// @param acknowledged writes whose reply was read; fewer than these on the server is a loss
  /// @param sent writes that may have taken effect
  /// @return a number from `acknowledged` to `sent`, or less if writes were lost
  long survivors(Jedis jedis, long acknowledged, long sent) {
    Found found = find(jedis, sent);
    for (long count = sent; count >= 0; count--) {
      if (found.equals(expected(count, sent))) {
        return count;
      }
    }
    throw new AssertionError(
        "%s: no number of writes leaves what was found; acknowledged %d, sent %d; expected %s"
            .formatted(
                prefix, acknowledged, sent, difference(found, expected(acknowledged, sent))));
  }

  /// What the keys of a sequence hold; the texts are in the order of the rounds.
  private record Found(
      long counter,
      List<String> list,
      List<String> hash,
      List<String> set,
      List<String> zset,
      List<String> strings,
      List<String> mortals,
      Queue queue,
      List<String> mortalFields,
      List<Long> accounts,
      long function) {
    String summary() {
      long present = strings.stream().filter(text -> !text.equals(NIL)).count();
      long mortal = mortals.stream().filter(text -> !text.equals(NIL)).count();
      return "counter %d, list of %d, hash of %d, set of %d, zset of %d, %d strings, %d of them expire"
              .formatted(
                  counter, list.size(), hash.size(), set.size(), zset.size(), present, mortal)
          + ", %d entries, %d delivered, pending %s, %d fields expire, accounts %s, function %d"
              .formatted(
                  queue.entries.size(),
                  queue.delivered,
                  queue.pending,
                  mortalFields.size(),
                  accounts,
                  function);
    }
  }

  /// A stream and its group.
  ///
  /// @param delivered the last id that the group has got; -1 without a group
  private record Queue(List<String> entries, long delivered, List<String> pending) {}

  private Found find(Jedis jedis, long sent) {
    String[] keys = strings(sent);
    List<Tuple> zset = jedis.zrangeWithScores(prefix + "zset", 0, -1);
    return new Found(
        counter(jedis, "counter"),
        jedis.lrange(prefix + "list", 0, -1),
        byNumber(jedis.hgetAll(prefix + "hash").entrySet(), e -> e.getKey() + "=" + e.getValue()),
        byNumber(jedis.smembers(prefix + "set"), Function.identity()),
        zset.stream().map(e -> e.getElement() + "=" + (long) e.getScore()).toList(),
        jedis.mget(keys).stream().map(value -> value == null ? NIL : value).toList(),
        mortals(jedis, keys),
        queue(jedis),
        mortalFields(jedis, keys.length),
        List.of(counter(jedis, "source"), counter(jedis, "target")),
        jedis.functionList(function()).isEmpty()
            ? 0
            : (Long) jedis.fcall(function(), List.of(), List.of()));
  }

  private long counter(Jedis jedis, String name) {
    String text = jedis.get(prefix + name);
    return text == null ? 0 : Long.parseLong(text);
  }

  private Queue queue(Jedis jedis) {
    List<String> entries =
        jedis.xrange(stream(), "-", "+").stream()
            .map(entry -> entry.getID().getTime() + "=" + entry.getFields().get("round"))
            .toList();
    List<StreamGroupInfo> groups = entries.isEmpty() ? List.of() : jedis.xinfoGroups(stream());
    if (groups.isEmpty()) {
      return new Queue(entries, -1, List.of());
    }
    return new Queue(
        entries,
        groups.getFirst().getLastDeliveredId().getTime(),
        jedis.xpending(stream(), GROUP, new XPendingParams("-", "+", Integer.MAX_VALUE)).stream()
            .map(pending -> Long.toString(pending.getID().getTime()))
            .toList());
  }

  /// Those of the first fields that will expire.
  private List<String> mortalFields(Jedis jedis, int count) {
    List<String> fields = values(0, count, count);
    List<Long> ttls = jedis.httl(prefix + "hash", fields.toArray(String[]::new));
    return fields.stream().filter(field -> ttls.get(Integer.parseInt(field)) > 0).toList();
  }

  private Found expected(long count, long sent) {
    long deleted = Math.max(0, done(count, 7) - KEPT);
    long end = done(sent, 0) + 1;
    return new Found(
        done(count, 1),
        values(0, done(count, 2), done(count, 2)),
        values(0, done(count, 3), done(count, 3)).stream().map(v -> v + "=" + v).toList(),
        values(0, done(count, 4), done(count, 4)),
        values(0, done(count, 5), done(count, 5)).stream().map(v -> v + "=" + v).toList(),
        values(deleted, done(count, 0), end),
        values(deleted, done(count, 6), end),
        new Queue(
            LongStream.range(0, done(count, 8)).mapToObj(i -> (i + 1) + "=" + i).toList(),
            done(count, 9) - 1,
            LongStream.range(Math.max(1, done(count, 10) - KEPT), done(count, 9))
                .mapToObj(Long::toString)
                .toList()),
        values(0, done(count, 11), done(count, 11)),
        List.of(-done(count, 12), done(count, 12)),
        done(count, 13));
  }

  /// For each key its number if it will expire, "nil" if not.
  private static List<String> mortals(Jedis jedis, String[] keys) {
    List<Response<Long>> answers = new ArrayList<>();
    try (Pipeline pipeline = jedis.pipelined()) {
      for (String key : keys) {
        answers.add(pipeline.ttl(key));
      }
    }
    return LongStream.range(0, keys.length)
        .mapToObj(i -> answers.get((int) i).get() > 0 ? Long.toString(i) : NIL)
        .toList();
  }

  /// As texts, in the order of the numbers with which they begin.
  private static <T> List<String> byNumber(Iterable<T> entries, Function<T, String> text) {
    List<String> texts = new ArrayList<>();
    entries.forEach(entry -> texts.add(text.apply(entry)));
    texts.sort((a, b) -> Long.compare(number(a), number(b)));
    return texts;
  }

  private static long number(String text) {
    int end = text.indexOf('=');
    return Long.parseLong(end < 0 ? text : text.substring(0, end));
  }

  /// The numbers up to `end` as texts, "nil" for those that are not in [from, to).
  private static List<String> values(long from, long to, long end) {
    return LongStream.range(0, end)
        .mapToObj(round -> round >= from && round < to ? Long.toString(round) : NIL)
        .toList();
  }

  /// How many of the first `count` writes are of a kind.
  private static long done(long count, int kind) {
    return (count + KINDS - 1 - kind) / KINDS;
  }

  private static String difference(Found found, Found expected) {
    return expected.summary() + "; found " + found.summary();
  }

  private String[] strings(long sent) {
    return LongStream.range(0, done(sent, 0) + 1).mapToObj(this::string).toArray(String[]::new);
  }

  private String string(long round) {
    return prefix + "string:" + round;
  }

  private String stream() {
    return prefix + "stream";
  }

  private static String id(long number) {
    return number + "-0";
  }

  /// The name of the function and of its library.
  private String function() {
    return prefix.replace(':', '_');
  }

  private String library(long result) {
    return "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)"
        .formatted(function(), result);
  }

  private static String[] words(String... words) {
    return words;
  }
}
