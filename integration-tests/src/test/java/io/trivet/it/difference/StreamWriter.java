package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;

/// Writes a stream of requests from a seed.
final class StreamWriter {
  private static final List<Syntax> NO_FAMILY = List.of();

  /// Random answers, and the question for all there is to choose from.
  private static List<String> choices(String command, String key) {
    return switch (command) {
      case "spop", "srandmember" -> List.of("SMEMBERS", key);
      case "hrandfield" -> List.of("HGETALL", key);
      case "zrandmember" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
      default -> List.of("KEYS", "*");
    };
  }

  private final List<Syntax> compared;
  private final Random random;
  private final Vocabulary vocabulary;
  private final Stock stock;
  private final RequestWriter requests;
  private final ScriptWriter scripts;

  StreamWriter(Documentation documentation, Reference reference, long seed) {
    this.compared =
        documentation.commands().stream()
            .filter(syntax -> !LeftOut.reasons().containsKey(syntax.name()))
            .toList();
    // Mixed, because Random begins alike for neighbouring seeds.
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.vocabulary = new Vocabulary(random);
    this.stock = new Stock(random, vocabulary);
    this.requests = new RequestWriter(random, vocabulary, reference);
    this.scripts = new ScriptWriter(random, vocabulary, reference);
  }

  /// The next so many requests, give or take a few.
  List<Step> steps(int count) {
    List<Step> steps = new ArrayList<>();
    // A stream keeps to few families, so that its requests meet at the same keys.
    List<Syntax> favourites = favourites();
    vocabulary.isTame(random.nextBoolean());
    while (steps.size() < count) {
      List<Syntax> from = favourites.isEmpty() || random.nextInt(4) == 0 ? compared : favourites;
      Syntax syntax = from.get(random.nextInt(from.size()));
      if (isRare(syntax) && random.nextInt(syntax.name().startsWith("b") ? 3 : 8) > 0) {
        continue;
      }
      if (random.nextInt(60) == 0) {
        addTransaction(steps, from);
      } else if (random.nextInt(1000) == 0) {
        addWatchOfExpired(steps);
      } else if (random.nextInt(steps.size() < 10 ? 2 : 15) == 0) {
        steps.add(stock.of(syntax.group()));
      } else if (syntax.group().equals("scripting") && random.nextBoolean()) {
        steps.add(scripts.returning());
      } else {
        steps.add(random.nextInt(10) == 0 ? scripted(syntax, from) : step(syntax));
      }
    }
    return steps;
  }

  private List<Syntax> favourites() {
    List<String> groups = compared.stream().map(Syntax::group).distinct().toList();
    int dice = random.nextInt(groups.size() + 1);
    if (dice == groups.size()) {
      return NO_FAMILY;
    }
    String group = groups.get(dice);
    return compared.stream().filter(syntax -> syntax.group().equals(group)).toList();
  }

  /// What empties, waits or leads elsewhere.
  private static boolean isRare(Syntax syntax) {
    String name = syntax.name();
    return name.startsWith("flush")
        || name.startsWith("b") && !syntax.group().equals("bitmap")
        || name.equals("select")
        || name.equals("swapdb")
        || syntax.group().equals("transactions");
  }

  /// A key whose time had come by WATCH is absent, whatever removes it then; each wait for a list
  /// that nobody fills lets time pass.
  private void addWatchOfExpired(List<Step> steps) {
    // In an open transaction no time would pass, and other watched keys may come and go.
    steps.add(new Step(List.of(List.of("DISCARD"), List.of("UNWATCH"))));
    steps.add(Step.of(List.of("SET", "expired", "v", "PX", "1")));
    steps.add(Step.of(List.of("BLPOP", "nobody:feeds", "0.01")));
    steps.add(Step.of(List.of("WATCH", "expired")));
    steps.add(
        switch (random.nextInt(5)) {
          case 0 -> Step.of(List.of("EXISTS", "expired"));
          case 1 -> Step.of(List.of("DEL", "expired"));
          case 2 -> Step.of(List.of("SET", "expired", "new"));
          case 3 -> Step.of(List.of("BLPOP", "nobody:feeds", "0.15"));
          default -> Step.of(List.of("FLUSHDB"));
        });
    steps.add(Step.of(List.of("MULTI")));
    steps.add(Step.of(List.of("GET", "expired")));
    steps.add(Step.of(List.of("EXEC")));
  }

  private void addTransaction(List<Step> steps, List<Syntax> from) {
    steps.add(Step.of(List.of("MULTI")));
    for (int i = random.nextInt(5); i >= 0; i--) {
      Syntax syntax = from.get(random.nextInt(from.size()));
      if (!syntax.group().equals("transactions")) {
        steps.add(random.nextInt(10) == 0 ? scripted(syntax, from) : step(syntax));
      }
    }
    steps.add(Step.of(List.of(random.nextInt(5) == 0 ? "DISCARD" : "EXEC")));
  }

  /// A command, and at times some more, called by one script.
  private Step scripted(Syntax first, List<Syntax> from) {
    List<List<String>> calls = new ArrayList<>();
    Syntax syntax = first;
    do {
      Step step = step(syntax);
      if (!isRare(syntax) && step.requests().stream().noneMatch(StreamWriter::differsInScripts)) {
        calls.addAll(step.requests());
      }
      syntax = from.get(random.nextInt(from.size()));
    } while (random.nextBoolean());
    return calls.isEmpty() ? step(first) : scripts.calling(calls);
  }

  /// What docs/develop/scripts.md names.
  private static boolean differsInScripts(List<String> request) {
    return request.stream().anyMatch("BY"::equalsIgnoreCase);
  }

  private Step step(Syntax syntax) {
    List<String> request = SafeRequests.of(requests.request(syntax));
    String command = request.getFirst().toLowerCase(Locale.ROOT);
    String key = request.size() > 1 ? request.get(1) : "";
    return switch (command) {
      case "spop" -> new Step(List.of(choices(command, key), request, List.of("DEL", key)));
      case "srandmember", "hrandfield", "zrandmember" ->
          new Step(List.of(choices(command, key), withFewRepetitions(request)));
      case "xadd" ->
          request.contains("*") ? new Step(List.of(futureEntry(key), request)) : Step.of(request);
      case "xidmprecord" -> new Step(List.of(futureEntry(key), withFutureId(request)));
      case "bitfield" -> Step.of(withOverflowModes(request));
      case "randomkey" -> new Step(List.of(choices(command, key), request));
      // A watched key that is again as it was counts as unchanged with us.
      case "swapdb" -> new Step(List.of(List.of("UNWATCH"), request));
      default -> isByLex(request) ? byLex(request) : Step.of(request);
    };
  }

  /// After an entry from the future, the ID `*` is the next sequence number on both servers.
  private static List<String> futureEntry(String key) {
    return List.of("XADD", key, Vocabulary.FUTURE_MS + "-*", "a", "a");
  }

  /// The idempotent ID of an old entry has expired, which Redis notices only by a timer.
  private static List<String> withFutureId(List<String> request) {
    List<String> words = new ArrayList<>(request);
    String id = words.getLast();
    if (id.matches("\\d{1,10}(-\\d)?")) {
      words.set(words.size() - 1, Vocabulary.FUTURE_MS + "-" + id.charAt(0) % 2);
    }
    return words;
  }

  /// A negative count asks for so many members, the same ones over and over: two thousand million
  /// of them in one reply took redis-server 23 GB, which ended it.
  private static List<String> withFewRepetitions(List<String> request) {
    return request.stream().map(word -> word.matches("-\\d{5,18}") ? "-1000" : word).toList();
  }

  /// The syntax declares any word there; most get one of the three modes.
  private static List<String> withOverflowModes(List<String> request) {
    List<String> words = new ArrayList<>(request);
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).equalsIgnoreCase("OVERFLOW")) {
        List<String> modes = List.of("WRAP", "sat", "FAIL", words.get(i));
        words.set(i, modes.get(Math.floorMod(words.get(i).hashCode(), modes.size())));
      }
    }
    return words;
  }

  private static boolean isByLex(List<String> request) {
    return request.size() > 2
        && (request.getFirst().matches("(?i)z.*lex.*")
            || request.stream().anyMatch("BYLEX"::equalsIgnoreCase));
  }

  /// A range by the order of members says nothing unless all scores are the same.
  private Step byLex(List<String> request) {
    String key = request.get(request.getFirst().equalsIgnoreCase("zrangestore") ? 2 : 1);
    List<String> add = new ArrayList<>(List.of("ZADD", key));
    for (String member : List.of("a", "aa", "b", "c", "d", "1", "foobar", "")) {
      if (random.nextInt(3) > 0) {
        add.addAll(List.of("0", member));
      }
    }
    return new Step(List.of(List.of("DEL", key), add, request));
  }
}
