package io.trivet.it.difference;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Sends the same steps to redis-server and to a node, and compares the keyspace events of each.
final class EventPair implements AutoCloseable {
  private static final String END = "end of the step";

  /// Comes in whichever step the time of the key runs out.
  private static final String BY_THE_CLOCK = "expired __keyspace@\\d+__:expired";

  private final Side redis;
  private final Side ours;
  private final Map<String, Integer> heard = new TreeMap<>();
  private final Map<String, String> differences = new TreeMap<>();

  EventPair(int redisPort, int ourPort) throws IOException {
    redis = new Side(redisPort);
    ours = new Side(ourPort);
  }

  /// Runs steps on empty databases, for as long as both servers answer alike: other tests judge the
  /// replies.
  void run(List<Step> steps, long seed) throws IOException {
    Step begin =
        new Step(
            List.of(
                List.of("RESET"),
                List.of("FLUSHALL"),
                List.of("FUNCTION", "FLUSH"),
                List.of("SCRIPT", "FLUSH")));
    redis.run(begin);
    ours.run(begin);
    for (Step step : steps) {
      Outcome theirs = redis.run(step);
      Outcome our = ours.run(step);
      if (makesIdleConsumer(step, theirs, our)) {
        return;
      }
      if (areAlike(step, theirs, our)) {
        compare(step, theirs.events(), our.events(), seed);
      } else if (!onlyMisses(theirs.events()) || !onlyMisses(our.events())) {
        return;
      }
    }
  }

  /// How often each event was compared.
  Map<String, Integer> heard() {
    return heard;
  }

  /// One for each command.
  List<String> differences() {
    return List.copyOf(differences.values());
  }

  /// 7.2 makes a consumer that gets nothing, 7.0 does not.
  private static boolean makesIdleConsumer(Step step, Outcome theirs, Outcome our) {
    return step.toString().matches("(?is).*(xreadgroup|claim).*")
        && our.events().stream()
            .anyMatch(event ->
                event.startsWith("xgroup-createconsumer ") && !theirs.events().contains(event));
  }

  private static boolean areAlike(Step step, Outcome theirs, Outcome our) {
    Coverage coverage = new Coverage();
    Transcript transcript = new Transcript(coverage);
    for (int i = 0; i < step.requests().size(); i++) {
      if (transcript.add(step.requests().get(i), theirs.replies().get(i), our.replies().get(i))
          != null) {
        return false;
      }
    }
    return !transcript.isOver() && coverage.reviewed().isEmpty();
  }

  private void compare(Step step, List<String> theirs, List<String> our, long seed) {
    theirs.forEach(event -> heard.merge(event.split(" ", -1)[0], 1, Integer::sum));
    if (!inOrder(theirs).equals(inOrder(our))) {
      differences.putIfAbsent(
          step.requests().getFirst().getFirst().toLowerCase(Locale.ROOT),
          "seed %d: %s%n  redis %s%n  ours  %s".formatted(seed, step, theirs, our));
    }
  }

  /// Sorts misses that follow each other: SORT looks for keys in the order of a hash table.
  private static List<String> inOrder(List<String> events) {
    List<String> sorted = new ArrayList<>(events);
    int from = 0;
    for (int i = 0; i <= sorted.size(); i++) {
      if (i == sorted.size() || !sorted.get(i).startsWith("keymiss ")) {
        sorted.subList(from, i).sort(null);
        from = i + 1;
      }
    }
    return sorted;
  }

  private static boolean onlyMisses(List<String> events) {
    return events.stream().allMatch(event -> event.startsWith("keymiss "));
  }

  @Override
  public void close() throws IOException {
    redis.close();
    ours.close();
  }

  private record Outcome(List<WireReply> replies, List<String> events) {}

  /// A client of one server, and one who listens to it.
  private static final class Side {
    private final Wire client;
    private final Wire listener;

    Side(int port) throws IOException {
      client = Wire.connect(port);
      listener = Wire.connect(port);
      client.call("CONFIG", "SET", "notify-keyspace-events", "KAnm");
      listener.call("PSUBSCRIBE", "__keyspace@*");
    }

    /// The events of a step that is answered come before the reply to a PING.
    Outcome run(Step step) throws IOException {
      List<WireReply> replies = new ArrayList<>();
      for (List<String> request : step.requests()) {
        client.send(request);
      }
      while (replies.size() < step.requests().size()) {
        replies.add(client.read());
      }
      List<String> events = new ArrayList<>();
      List<WireReply> message = listener.call("PING", END).children();
      for (; !message.getLast().text().equals(END); message = listener.read().children()) {
        events.add(message.get(3).text() + " " + message.get(2).text());
      }
      events.removeIf(event -> event.matches(BY_THE_CLOCK));
      if (replies.stream().anyMatch(Side::isFaultInWords)) {
        events.removeIf(event -> event.startsWith("keymiss "));
      }
      return new Outcome(replies, events);
    }

    /// Whether such a request has missed a key depends on what is checked first.
    private static boolean isFaultInWords(WireReply reply) {
      return (reply.isError() && reply.text().startsWith("ERR "))
          || reply.children().stream().anyMatch(Side::isFaultInWords);
    }

    void close() throws IOException {
      try (client;
          listener) {
        client.call("RESET");
        client.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }
}
