package io.trivet.it.difference;

import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Sends the same steps to a reference and to a node, and compares the keyspace events of each.
/// With Redis, it also compares the hits and misses.
final class EventPair implements AutoCloseable {
  private static final String END = "end of the step";

  private final Reference reference;
  private final Side redis;
  private final Side ours;
  private final Map<String, Integer> heard = new TreeMap<>();
  private final Map<String, String> differences = new TreeMap<>();

  EventPair(Reference reference, int redisPort, int ourPort) throws IOException {
    this.reference = reference;
    // Only Redis has the events of overwritten keys, changed types and hash fields, and Trivet
    // follows it in which commands count as misses.
    String flags = reference == Reference.REDIS ? "KAnmocSTIV" : "KAn";
    redis = new Side(redisPort, flags);
    ours = new Side(ourPort, flags);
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
      if (areAlike(step, theirs, our)) {
        compare(step, theirs.events(), our.events(), seed);
        compareLookups(step, theirs.lookups(), our.lookups(), seed);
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

  private boolean areAlike(Step step, Outcome theirs, Outcome our) {
    Coverage coverage = new Coverage();
    Transcript transcript = new Transcript(reference, coverage);
    for (int i = 0; i < step.requests().size(); i++) {
      if (transcript.add(step.requests().get(i), theirs.replies().get(i), our.replies().get(i))
          != null) {
        return false;
      }
    }
    return !transcript.isOver() && coverage.reviewed().isEmpty();
  }

  private void compare(Step step, List<String> theirs, List<String> our, long seed) {
    theirs.stream()
        .map(event -> event.replaceFirst("(?s) __keyspace@.*|.* __(subkey\\w+)@.*", "$1"))
        .forEach(name -> heard.merge(name, 1, Integer::sum));
    if (!inOrder(reviewed(theirs, theirs)).equals(inOrder(reviewed(our, theirs)))) {
      differences.putIfAbsent(
          step.requests().getFirst().getFirst().toLowerCase(Locale.ROOT),
          "seed %d: %s%n  %-6s %s%n  ours   %s".formatted(seed, step, reference, theirs, our));
    }
  }

  private void compareLookups(Step step, List<Long> theirs, List<Long> our, long seed) {
    // Redis counts a stream of XREADGROUP twice, and Trivet may repeat a script.
    boolean isComparable =
        step.requests().size() == 1
            && !step.requests().getFirst().getFirst().matches("(?i)xreadgroup|eval.*|fcall.*");
    if (reference == Reference.REDIS && isComparable && !theirs.equals(our)) {
      differences.putIfAbsent(
          step.requests().getFirst().getFirst().toLowerCase(Locale.ROOT),
          "seed %d: %s counts [hits, misses] %s instead of %s".formatted(seed, step, our, theirs));
    }
  }

  /// Removes the differences that docs/reference/redis-differences.md lists.
  private List<String> reviewed(List<String> events, List<String> theirs) {
    List<String> kept = new ArrayList<>(events);
    if (reference == Reference.VALKEY) {
      // For a time in the past, Valkey raises hexpired, and after HSETEX hexpire before that.
      kept.replaceAll(event -> event.replaceFirst("^hexpired ", "hdel "));
      for (int i = kept.size() - 2; i >= 0; i--) {
        if (areOfOneKey(kept.get(i), "hexpire", kept.get(i + 1), "hdel")) {
          kept.remove(i);
        }
      }
      return kept;
    }
    for (int i = 0; i + 1 < kept.size(); i++) {
      if (areOfOneKey(kept.get(i), "expire", kept.get(i + 1), "set")) {
        Collections.swap(kept, i, i + 1); // the order of Redis's MSETEX
      }
    }
    // Redis names a repeated field twice when HSETEX with a past time deletes it.
    List<String> deleted =
        theirs.stream().filter(each -> each.startsWith("hdel __subkey")).toList();
    if (Set.copyOf(deleted).size() < deleted.size()) {
      kept.removeIf(event -> event.contains("hdel") && event.contains(" __subkey"));
    }
    return kept;
  }

  private static boolean areOfOneKey(String first, String name, String second, String nextName) {
    return first.startsWith(name + " ") && second.equals(nextName + first.substring(name.length()));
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

  private record Outcome(List<WireReply> replies, List<String> events, List<Long> lookups) {}

  /// A client of one server, and one who listens to it.
  private static final class Side {
    private final Wire client;
    private final Wire listener;
    private final Wire observer;
    private long hits;
    private long misses;

    Side(int port, String flags) throws IOException {
      client = Wire.connect(port);
      listener = Wire.connect(port);
      observer = Wire.connect(port);
      client.call("CONFIG", "SET", "notify-keyspace-events", flags);
      listener.call("PSUBSCRIBE", "__*");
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
      events.removeIf(event -> event.startsWith("expired ")); // comes in any later step
      List<Long> lookups = newLookups();
      if (replies.stream().anyMatch(Side::isFaultInWords)) {
        events.removeIf(event -> event.startsWith("keymiss "));
        return new Outcome(replies, events, List.of());
      }
      return new Outcome(replies, events, lookups);
    }

    /// The hits and misses since the last call.
    private List<Long> newLookups() throws IOException {
      List<Long> now =
          observer
              .call("INFO", "stats")
              .text()
              .lines()
              .filter(line -> line.startsWith("keyspace_"))
              .map(line -> Long.valueOf(line.substring(line.indexOf(':') + 1)))
              .toList();
      List<Long> added = List.of(now.get(0) - hits, now.get(1) - misses);
      hits = now.get(0);
      misses = now.get(1);
      return added;
    }

    /// Whether such a request has missed a key depends on what is checked first.
    private static boolean isFaultInWords(WireReply reply) {
      return (reply.isError() && reply.text().startsWith("ERR "))
          || reply.children().stream().anyMatch(Side::isFaultInWords);
    }

    void close() throws IOException {
      try (client;
          listener;
          observer) {
        client.call("RESET");
        client.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }
}
