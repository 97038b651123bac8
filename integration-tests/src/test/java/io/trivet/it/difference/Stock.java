package io.trivet.it.difference;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;

/// Fills a key with what the [Vocabulary] asks for later: left to chance, most requests would meet
/// a missing key, and hardly any a consumer group with pending entries.
final class Stock {
  private final Random random;
  private final Vocabulary vocabulary;

  Stock(Random random, Vocabulary vocabulary) {
    this.random = random;
    this.vocabulary = vocabulary;
  }

  /// Requests that fill a key of a family; for one without a type of its own, any key.
  Step of(String group) {
    String key = vocabulary.key(group);
    return switch (group) {
      case "stream" -> stream(key);
      case "hash" -> hash(key);
      case "scripting" -> Step.of(List.of("SCRIPT", "LOAD", ScriptWriter.script(random)));
      case "set" -> many("SADD", key, _ -> List.of(vocabulary.element()));
      case "sorted-set" -> many("ZADD", key, i -> List.of("" + i / 2, vocabulary.element()));
      case "geo" -> many("GEOADD", key, _ -> place(vocabulary.element()));
      case "hyperloglog" -> many("PFADD", key, _ -> List.of(vocabulary.element()));
      case "string", "bitmap" -> Step.of(List.of("SET", key, vocabulary.element(), "EX", "500000"));
      default -> many("RPUSH", key, _ -> List.of(vocabulary.element()));
    };
  }

  /// Each member has a place of its own: of two at one place COUNT may choose either.
  private static List<String> place(String member) {
    int hash = member.hashCode();
    return List.of(hash % 997 + "e-4", hash * 31 % 991 + "e-4", member);
  }

  /// Below and above the limits of small collections. No member repeats, because Redis chooses the
  /// encoding by the number of arguments.
  private Step many(String command, String key, IntFunction<List<String>> element) {
    List<String> request = new ArrayList<>(List.of(command, key));
    Set<String> names = new HashSet<>();
    for (int i = random.nextInt(random.nextBoolean() ? 4 : 16); i >= 0; i--) {
      List<String> words = element.apply(i);
      String name = command.equals("HSET") ? words.getFirst() : words.getLast();
      if (names.add(name) || command.equals("RPUSH")) {
        request.addAll(words);
      }
    }
    return Step.of(request);
  }

  private Step hash(String key) {
    Step fill = many("HSET", key, _ -> List.of(vocabulary.element(), vocabulary.element()));
    List<String> add = fill.requests().getFirst();
    int fields = random.nextInt(3) == 0 ? 1 : (add.size() - 2) / 2;
    List<String> expire = new ArrayList<>(List.of("HEXPIRE", key, "500000", "FIELDS", "" + fields));
    for (int i = 1; i <= fields; i++) {
      expire.add(add.get(2 * i));
    }
    return random.nextInt(4) == 0 ? fill : new Step(List.of(add, expire));
  }

  private Step stream(String key) {
    List<List<String>> requests = new ArrayList<>();
    for (int id = 1; id < 7; id += 1 + random.nextInt(2)) {
      requests.add(List.of("XADD", key, "" + id, "a", "" + id));
    }
    requests.add(List.of("XGROUP", "CREATE", key, "a", "0"));
    String count = "" + (1 + random.nextInt(4));
    requests.add(List.of("XREADGROUP", "GROUP", "a", "a", "COUNT", count, "STREAMS", key, ">"));
    return new Step(requests);
  }
}
