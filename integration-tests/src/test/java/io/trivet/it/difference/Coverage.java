package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.wire.WireReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What was compared so far: with which words each command was answered by Redis, and how.
final class Coverage {
  private static final Set<String> CONTAINERS =
      Set.of("object", "pubsub", "xgroup", "script", "function");

  private final Map<String, Set<String>> rightWords = new HashMap<>();
  private final Map<String, Set<String>> wrongWords = new HashMap<>();
  private final Set<String> fruitful = new HashSet<>();
  private final Map<String, Integer> reviewed = new TreeMap<>();
  private long requests;

  void count(Exchange exchange) {
    requests++;
    String name = name(exchange);
    boolean isError = exchange.redis().isError();
    Set<String> words =
        (isError ? wrongWords : rightWords).computeIfAbsent(name, _ -> new HashSet<>());
    for (int i = 1; i < exchange.request().size(); i++) {
      words.add(exchange.word(i));
    }
    if (!isError && hasFound(name, exchange.redis())) {
      fruitful.add(name);
    }
  }

  void count(Reviewed difference) {
    reviewed.merge(difference.reason(), 1, Integer::sum);
  }

  /// Replies compared.
  long requests() {
    return requests;
  }

  /// What was never seen of a command: a success or an error, of itself and with each option, and
  /// an answer other than that for a missing key.
  List<String> gaps(Syntax syntax) {
    List<String> gaps = new ArrayList<>();
    addGaps(syntax, rightWords, " never succeeds", gaps);
    addGaps(syntax, wrongWords, " never fails", gaps);
    if (rightWords.containsKey(syntax.name()) && !fruitful.contains(syntax.name())) {
      gaps.add(syntax.name() + " never finds anything");
    }
    return gaps;
  }

  /// Reviewed differences and how often they came.
  Map<String, Integer> reviewed() {
    return reviewed;
  }

  /// An idle time is 0 unless the clock happens to tick between two requests.
  private static boolean hasFound(String name, WireReply reply) {
    return name.equals("object|idletime") ? !reply.isNil() : !Reviewed.isNothing(reply);
  }

  private static void addGaps(
      Syntax syntax, Map<String, Set<String>> seen, String never, List<String> gaps) {
    Set<String> words = seen.get(syntax.name());
    if (words == null) {
      gaps.add(syntax.name() + never);
      return;
    }
    options(syntax.arguments())
        .filter(option -> !words.contains(option))
        .forEach(option -> gaps.add(syntax.name() + " " + option + never));
  }

  private static Stream<String> options(List<Argument> arguments) {
    return arguments.stream()
        .flatMap(each -> Stream.concat(Stream.of(each.token()), options(each.arguments())))
        .filter(token -> !token.isEmpty())
        .map(token -> token.toUpperCase(Locale.ROOT));
  }

  private static String name(Exchange exchange) {
    String command = exchange.command();
    return CONTAINERS.contains(command)
        ? command + "|" + exchange.word(1).toLowerCase(Locale.ROOT)
        : command;
  }
}
