package io.trivet.server.crossshard.strategy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.call.LuaHomeScripts;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.ReplyReader;
import io.trivet.server.redis.WireReplies;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.EncodingLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Sends each request to [ThreeShards] and to one server, and fails at the first difference.
final class ComparedServers implements AutoCloseable {
  private static final String SCRATCH_DATABASE = "15";
  private static final String[] DIRECTIVES = {
    "--enable-debug-command", "yes", "--notify-keyspace-events", "KAnoc"
  };

  /// Commands that promise no order of their elements.
  private static final Set<String> UNORDERED = Set.of("KEYS", "SINTER", "SUNION", "SDIFF");

  private static final Pattern EVENT =
      Pattern.compile("__keyspace@(\\d+__:[^\r]*)\r\n\\$\\d+\r\n([^\r]*)");

  static final EncodingLimits SMALL =
      new EncodingLimits(2, 8, 2, 2, 2, 8, 2, 8, 3000, 2, 4096).with(0, new PageLimits(48, 3));

  private final int seed;
  private final int protocol;
  private final ThreeShards cluster = new ThreeShards(DIRECTIVES);
  private final NodeFixture single =
      new NodeFixture(AllCommands.declared(), null, cluster.clock, DIRECTIVES);
  private final NodeClient client = single.connect();
  private final List<NodeClient> singleSubscribers;
  private final List<NodeClient> shardSubscribers;
  private final List<Watch> watches = new ArrayList<>();
  private final List<String> history = new ArrayList<>();

  /// The seed chooses the RESP version, and whether small collections have pages.
  ComparedServers(int seed) {
    this.seed = seed;
    this.protocol = 2 + seed % 2;
    client.ask("HELLO", "" + protocol);
    singleSubscribers = List.of(prepare(single));
    shardSubscribers = cluster.shards.stream().map(shard -> prepare(shard.node)).toList();
  }

  /// Makes the shards process all but the smallest values in chunks of about this size. No set is a
  /// listpack then, whose order depends on how it was built and shows in SORT BY nosort.
  void useChunks(int bytes) {
    EncodingLimits limits =
        new EncodingLimits(2, 8, 2, 2, 0, 8, 2, 8, 3000, 2, 4096).with(0, SMALL.pages());
    single.limits(limits);
    cluster.shards.forEach(shard -> shard.node.limits(limits));
    cluster.useChunks(bytes);
  }

  private NodeClient prepare(NodeFixture node) {
    if (seed % 4 >= 2) {
      node.limits(SMALL);
    }
    NodeClient subscriber = node.connect();
    subscriber.ask("PSUBSCRIBE", "__keyspace@*");
    return subscriber;
  }

  private int database() {
    return client.session().databaseIndex();
  }

  /// Sends a command. While it is blocked, another client sends a few others, and then time passes.
  void command(int home, List<String> words, Supplier<List<String>> others) {
    Request request = request(words);
    if (!isAccepted(request) || isBlockingInOneShard(request)) {
      return;
    }
    history.add(home + ": " + words);
    ThreeShards.Started started = cluster.start(home, cluster.single(database(), request));
    client.send(request);
    for (int turn = 0; ; turn++) {
      cluster.settle();
      String expected = client.take();
      compare(List.of(words), false, started.reply(protocol), expected);
      if (!expected.isEmpty()) {
        return;
      }
      if (turn < 20) {
        interfere(1 + turn % 3, others.get());
      } else if (turn < 25) {
        pass(50);
      } else {
        started.command.cancel(); // a changed argument has made the timeout long
        single.connect().ask("CLIENT", "UNBLOCK", "" + client.session().id());
        client.take();
        return;
      }
    }
  }

  private void interfere(int home, List<String> words) {
    Request request = request(words);
    if (!isAccepted(request)) {
      return;
    }
    history.add(home + ", another client: " + words);
    NodeClient other = single.connect();
    other.ask("HELLO", "" + protocol);
    other.ask("SELECT", "" + database());
    compareExec(home, other, List.of(words), List.of());
    other.disconnect();
  }

  /// Sends an EXEC of those commands that MULTI would queue.
  void exec(int home, List<List<String>> commands) {
    List<List<String>> queue = commands.stream().filter(each -> isAccepted(request(each))).toList();
    history.add(home + ": EXEC " + queue);
    compareExec(home, client, queue, List.copyOf(watches));
    watches.clear();
  }

  private void compareExec(
      int home, NodeClient sender, List<List<String>> queue, List<Watch> watched) {
    List<Request> requests = queue.stream().map(ComparedServers::request).toList();
    ThreeShards.Started started = start(home, requests, watched);
    sender.send("MULTI");
    requests.forEach(sender::send);
    sender.take();
    compare(queue, true, started.reply(protocol), sender.ask("EXEC"));
  }

  private ThreeShards.Started start(int home, List<Request> queue, List<Watch> watched) {
    boolean hasScript =
        queue.stream()
            .anyMatch(each -> cluster.spec(each).strategy() == ShardStrategy.Plain.SCRIPT);
    HomeScripts scripts = hasScript ? LuaHomeScripts.of(cluster.shard(home).node) : null;
    if (scripts != null) {
      LuaHomeScripts.sessionOf(scripts).select(database());
    }
    return cluster.await(cluster.start(home, cluster.exec(database(), queue, watched), scripts));
  }

  /// Sends EXECs of different clients at once. One server runs them one after another.
  void concurrently(int home, List<List<List<String>>> queues) {
    history.add(home + ", concurrently: " + queues);
    Map<ThreeShards.Started, List<Request>> answered =
        new TreeMap<>(Comparator.comparingInt(each -> each.answerNumber));
    Map<ThreeShards.Started, List<Request>> running = new LinkedHashMap<>();
    for (List<List<String>> queue : queues) {
      List<Request> requests = queue.stream().map(ComparedServers::request).toList();
      running.put(cluster.start(home, cluster.exec(database(), requests, List.of())), requests);
    }
    cluster.settle();
    answered.putAll(running);
    for (ThreeShards.Started exec : serialOrder(answered)) {
      assertThat(exec.reply(protocol))
          .as(this::describe)
          .isEqualTo(execOnSingle(answered.get(exec)));
    }
    compareEvents();
  }

  /// The order of the replies, except that an EXEC moves forward if that explains its reply: a
  /// shard that was only read releases its keys before the commit.
  private List<ThreeShards.Started> serialOrder(Map<ThreeShards.Started, List<Request>> answered) {
    List<ThreeShards.Started> order = new ArrayList<>(answered.keySet());
    for (int late = matchingReplies(order, answered), at = late; late < order.size() && at > 0; ) {
      Collections.swap(order, at, at - 1);
      int matching = matchingReplies(order, answered);
      at = matching > late ? matching : at - 1;
      late = Math.max(late, matching);
    }
    return order;
  }

  /// Tries an order on a copy of the database.
  private int matchingReplies(
      List<ThreeShards.Started> order, Map<ThreeShards.Started, List<Request>> requests) {
    int database = database();
    for (String line : single.contents()) {
      String key = line.split(" ")[1];
      client.ask("COPY", key, key, "DB", SCRATCH_DATABASE);
    }
    client.ask("SELECT", SCRATCH_DATABASE);
    long count =
        order.stream()
            .takeWhile(exec -> exec.reply(protocol).equals(execOnSingle(requests.get(exec))))
            .count();
    client.ask("FLUSHDB");
    client.ask("SELECT", "" + database);
    singleSubscribers.forEach(NodeClient::take);
    return (int) count;
  }

  private String execOnSingle(List<Request> requests) {
    client.send("MULTI");
    requests.forEach(client::send);
    client.take();
    return client.ask("EXEC");
  }

  void watch(String key) {
    history.add("WATCH " + key);
    client.ask("WATCH", key);
    watches.add(cluster.watch(database(), key));
  }

  void pass(long ms) {
    history.add("pass " + ms + " ms");
    cluster.pass(ms);
    single.settle();
  }

  private boolean isAccepted(Request request) {
    CommandSpec spec = cluster.spec(request);
    return spec != null && spec.acceptsCount(request.count());
  }

  /// Such a command has no home: it waits on its shard, as on one server.
  private boolean isBlockingInOneShard(Request request) {
    CommandSpec spec = cluster.spec(request);
    KeyPositions keys = new KeyPositions();
    return spec.has(CommandFlag.BLOCKING)
        && spec.keys(request, keys)
        && IntStream.range(0, keys.count())
                .map(i -> ThreeShards.RANGES.shardOf(request.word(keys.word(i))))
                .distinct()
                .count()
            == 1;
  }

  private static Request request(List<String> words) {
    return Request.of(words.toArray(String[]::new));
  }

  private void compare(List<List<String>> commands, boolean isExec, String found, String expected) {
    if (found.length() != expected.length()
        || !(found.equals(expected) || differOnlyInOrder(commands, isExec, found, expected))) {
      assertThat(found.replace("\r\n", " "))
          .as(this::describe)
          .isEqualTo(expected.replace("\r\n", " "));
    }
    compareEvents();
  }

  private static boolean differOnlyInOrder(
      List<List<String>> commands, boolean isExec, String found, String expected) {
    return commands.stream().map(List::getFirst).anyMatch(UNORDERED::contains)
        && sorted(commands, isExec, found).equals(sorted(commands, isExec, expected));
  }

  private static List<String> sorted(List<List<String>> commands, boolean isExec, String bytes) {
    Reply whole;
    try {
      whole = new WireReplies(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1))).next();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<? extends Reply> replies = isExec ? Merging.elements(whole) : List.of(whole);
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      Reply reply = replies.get(i);
      texts.add(
          UNORDERED.contains(commands.get(i).getFirst()) && !(reply instanceof Reply.Failure)
              ? Merging.elements(reply).stream().map(ReplyReader::text).sorted().toList().toString()
              : ReplyReader.text(reply));
    }
    return texts;
  }

  /// A key may be found expired at different times, and so may the last field of a hash.
  private void compareEvents() {
    List<String> found = events(shardSubscribers);
    List<String> expected = events(singleSubscribers);
    List<String> untimely =
        Stream.concat(found.stream(), expected.stream())
            .filter(event -> event.endsWith("expired"))
            .flatMap(event -> Stream.of(event, event.replace(" hexpired", " del")))
            .toList();
    assertThat(found.stream().filter(event -> !untimely.contains(event)).toList())
        .as(this::describe)
        .isEqualTo(expected.stream().filter(event -> !untimely.contains(event)).toList());
  }

  /// The events of each key, in their order.
  private static List<String> events(List<NodeClient> subscribers) {
    return subscribers.stream()
        .flatMap(subscriber -> EVENT.matcher(subscriber.take()).results())
        .sorted(Comparator.comparing((MatchResult event) -> event.group(1)))
        .map(event -> event.group(1) + " " + event.group(2))
        .toList();
  }

  void compareData() {
    List<String> expected = withoutExpiredHashes(single.contents());
    List<String> found =
        withoutExpiredHashes(cluster.contents()).stream()
            .map(key -> expanded(key, expected))
            .toList();
    assertThat(found.stream().filter(key -> !expected.contains(key)).toList())
        .as(this::describe)
        .isEqualTo(expected.stream().filter(key -> !found.contains(key)).toList());
    assertThat(found).hasSameSizeAs(expected);
  }

  /// A hash whose fields have all expired is listed without a value until a command meets it.
  private static List<String> withoutExpiredHashes(List<String> keys) {
    return keys.stream().filter(key -> !key.endsWith(" encoding=null null")).toList();
  }

  /// The expected line of a key that differs only by a more compact encoding; else the key's own. A
  /// collection that has shrunk gets the encoding of its size when it moves to another shard.
  private static String expanded(String key, List<String> expected) {
    return Stream.of("QUICKLIST", "SKIPLIST", "HASHTABLE")
        .map(large -> key.replaceFirst(" encoding=(LISTPACK|INTSET) ", " encoding=" + large + " "))
        .filter(expected::contains)
        .findFirst()
        .orElse(key);
  }

  private String describe() {
    return "-Dtrivet.seed=%d -Dtrivet.seeds=1, after%n%s%n"
        .formatted(
            seed,
            String.join("\n", history.subList(Math.max(0, history.size() - 5), history.size())));
  }

  @Override
  public void close() {
    cluster.close();
    single.close();
  }
}
