package io.trivet.it.cluster;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Plain clients of one node port that keep state in their connections: they block, watch, track,
/// subscribe, scan and pipeline in all shards. They never reconnect, and what they wait for is done
/// through another node. A call throws at an error reply, a closed connection or a wrong answer.
///
/// Threads: made and closed by the test's; each call is for one caller.
final class NodePortClients implements AutoCloseable {
  private static final int KEYS = HashTags.SPREAD.size();
  private static final int SCANNED_KEYS = 100;

  private final ProcessCluster cluster;
  private final int node;
  private final int otherNode;
  private final List<Wire> wires = new ArrayList<>();
  private final Map<String, Runnable> calls = new TreeMap<>();

  /// One call of a client. Rounds count from 0.
  @FunctionalInterface
  private interface Round {
    void run(int round) throws IOException;
  }

  /// Connects the clients to `node`.
  NodePortClients(ProcessCluster cluster, int node, int otherNode) throws IOException {
    this.cluster = cluster;
    this.node = node;
    this.otherNode = otherNode;
    add("BLPOP", blocking());
    add("WATCH", watching());
    add("tracking", tracking("cached"));
    add("BCAST", tracking("broadcast", "BCAST", "PREFIX", "n" + node + "broadcast"));
    add("SUBSCRIBE", subscribing());
    add("SCAN", scanning());
    add("pipeline", pipelining());
  }

  /// The call of each client, by its name.
  Map<String, Runnable> calls() {
    return calls;
  }

  private void add(String name, Round round) {
    int[] next = {0};
    calls.put(
        name + " on n" + node,
        () -> {
          try {
            round.run(next[0]++);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /// All lists have a waiter nearly all the time, and each element reaches its waiter.
  private Round blocking() throws IOException {
    Wire other = connect(otherNode);
    List<Wire> waiters = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      waiters.add(connect(node));
      block(waiters.get(i), key("queue", i));
    }
    return round -> {
      String key = key("queue", round);
      call(other, "RPUSH", key, "" + round);
      Wire waiter = waiters.get(round % KEYS);
      WireReply popped = waiter.read();
      block(waiter, key);
      expect(texts(popped).equals(List.of(key, "" + round)), "BLPOP " + key, popped);
    };
  }

  private static void block(Wire waiter, String key) throws IOException {
    waiter.send(List.of("BLPOP", key, "0"));
    waiter.flush();
  }

  /// EXEC may return nil without a reason, but never succeeds after a change.
  private Round watching() throws IOException {
    Wire other = connect(otherNode);
    List<Wire> watchers = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      watchers.add(connect(node));
      call(watchers.get(i), "WATCH", key("watched", i));
    }
    return round -> {
      String key = key("watched", round);
      boolean isChanged = round / KEYS % 2 == 0;
      if (isChanged) {
        call(other, "SET", key, "other");
      }
      Wire watcher = watchers.get(round % KEYS);
      call(watcher, "MULTI");
      call(watcher, "SET", key, "own");
      WireReply executed = call(watcher, "EXEC");
      call(watcher, "WATCH", key);
      expect(!isChanged || executed.isNil(), "EXEC after a change of " + key, executed);
      WireReply value = call(watcher, "GET", key);
      expect(value.text().equals(executed.isNil() ? "other" : "own"), "GET " + key, value);
    };
  }

  /// Each key that was read is invalidated when it changes; otherwise the read times out.
  private Round tracking(String name, String... options) throws IOException {
    Wire other = connect(otherNode);
    Wire reader = connect(node);
    call(reader, "HELLO", "3");
    call(reader, words(Stream.of("CLIENT", "TRACKING", "ON"), Stream.of(options)));
    Set<String> cached = new HashSet<>();
    return round -> {
      String key = key(name, round);
      call(other, "SET", key, "" + round);
      while (cached.contains(key)) {
        invalidate(cached, reader.read());
      }
      WireReply value = reader.call("GET", key);
      for (; value.type() == '>'; value = reader.read()) {
        invalidate(cached, value);
      }
      expect(value.text().equals("" + round), "GET " + key, value);
      cached.add(key);
    };
  }

  private static void invalidate(Set<String> cached, WireReply push) {
    expect(push.type() == '>', "an invalidation", push);
    WireReply keys = push.children().getLast();
    if (keys.isNil()) {
      cached.clear();
    }
    texts(keys).forEach(cached::remove);
  }

  /// Each message arrives once, on plain channels and on shard channels.
  private Round subscribing() throws IOException {
    Wire other = connect(otherNode);
    Wire subscriber = connect(node);
    for (int i = 0; i < KEYS; i++) {
      call(subscriber, "SUBSCRIBE", key("channel", i));
      call(subscriber, "SSUBSCRIBE", key("channel", i));
    }
    return round -> {
      for (String publish : List.of("PUBLISH", "SPUBLISH")) {
        String channel = key("channel", round);
        call(other, publish, channel, publish + round);
        WireReply message = subscriber.read();
        expect(texts(message).containsAll(List.of(channel, publish + round)), publish, message);
      }
    };
  }

  /// Each iteration returns all keys that existed throughout, and so does each KEYS and MGET.
  private Round scanning() throws IOException {
    Wire wire = connect(node);
    String prefix = "n" + node + "scanned";
    List<String> keys = IntStream.range(0, SCANNED_KEYS).mapToObj(i -> prefix + i).toList();
    call(wire, words(Stream.of("MSET"), keys.stream().flatMap(key -> Stream.of(key, key))));
    Set<String> seen = new HashSet<>();
    String[] cursor = {"0"};
    return _ -> {
      WireReply step = call(wire, "SCAN", cursor[0], "MATCH", prefix + "*", "COUNT", "20");
      cursor[0] = step.children().getFirst().text();
      seen.addAll(texts(step.children().getLast()));
      if (cursor[0].equals("0")) {
        int count = seen.size();
        seen.clear();
        expect(count == SCANNED_KEYS, "SCAN", count + " keys");
        WireReply all = call(wire, "KEYS", prefix + "*");
        expect(all.children().size() == SCANNED_KEYS, "KEYS", all);
        WireReply values = call(wire, words(Stream.of("MGET"), keys.stream()));
        expect(texts(values).equals(keys), "MGET", values);
      }
    };
  }

  /// Each increment is applied once and in order, whether it is a command or a script.
  private Round pipelining() throws IOException {
    Wire wire = connect(node);
    String script = call(wire, "SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1])").text();
    return round -> {
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        wire.send(List.of("INCR", key("counter", i)));
        expected.add("" + (round + round / KEYS + (i < round % KEYS ? 2 : 1)));
      }
      wire.send(List.of("EVALSHA", script, "1", key("counter", round)));
      expected.add("" + (round + round / KEYS + 2));
      List<String> replies = new ArrayList<>();
      while (replies.size() < expected.size()) {
        replies.add(wire.read().text());
      }
      expect(replies.equals(expected), "increments to " + expected, replies);
    };
  }

  private String key(String name, int round) {
    return "n" + node + name + HashTags.SPREAD.get(round % KEYS);
  }

  private Wire connect(int to) throws IOException {
    Wire wire = cluster.connect(to);
    wires.add(wire);
    return wire;
  }

  /// Sends a request whose reply must not be an error.
  static WireReply call(Wire wire, String... words) throws IOException {
    WireReply reply = wire.call(words);
    expect(!reply.isError(), words[0], reply);
    return reply;
  }

  private static void expect(boolean isRight, String what, Object actual) {
    if (!isRight) {
      throw new IllegalStateException(what + ": got " + actual);
    }
  }

  private static String[] words(Stream<String> first, Stream<String> rest) {
    return Stream.concat(first, rest).toArray(String[]::new);
  }

  private static List<String> texts(WireReply reply) {
    return reply.children().stream().map(WireReply::text).toList();
  }

  @Override
  public void close() throws IOException {
    for (Wire wire : wires) {
      wire.close();
    }
  }
}
