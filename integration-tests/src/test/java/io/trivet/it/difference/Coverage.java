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

/// What was compared so far: with which words both servers accepted or refused each command.
final class Coverage {
  private static final Set<String> CONTAINERS =
      Set.of("object", "pubsub", "xgroup", "xinfo", "script", "function", "client", "commandlog");

  private final Map<String, Set<String>> rightWords = new HashMap<>();
  private final Map<String, Set<String>> wrongWords = new HashMap<>();
  private final Set<String> fruitful = new HashSet<>();
  private final Map<String, Integer> reviewed = new TreeMap<>();
  private long requests;

  /// Records a request to which both servers gave the same reply.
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

  /// Records an accepted difference. It covers the request only if both servers refused it.
  void count(Reviewed difference, Exchange exchange) {
    reviewed.merge(difference.reason(), 1, Integer::sum);
    if (exchange.redis().isError() && exchange.ours().isError()) {
      count(exchange);
    }
  }

  void addAll(Coverage other) {
    addAll(other.rightWords, rightWords);
    addAll(other.wrongWords, wrongWords);
    fruitful.addAll(other.fruitful);
    other.reviewed.forEach((reason, count) -> reviewed.merge(reason, count, Integer::sum));
    requests += other.requests;
  }

  private static void addAll(Map<String, Set<String>> from, Map<String, Set<String>> to) {
    from.forEach((name, words) -> to.computeIfAbsent(name, _ -> new HashSet<>()).addAll(words));
  }

  /// Replies compared.
  long requests() {
    return requests;
  }

  /// What was never seen of the commands: a success or an error, of each and with each option, and
  /// an answer other than that for a missing key.
  List<String> gaps(List<Syntax> commands) {
    return commands.stream().flatMap(syntax -> gaps(syntax).stream()).distinct().toList();
  }

  private List<String> gaps(Syntax syntax) {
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
    syntax.options().stream()
        .filter(option -> !words.contains(option))
        .forEach(option -> gaps.add(syntax.name() + " " + option + never));
  }

  private static String name(Exchange exchange) {
    String command = exchange.command();
    return CONTAINERS.contains(command)
        ? command + "|" + exchange.word(1).toLowerCase(Locale.ROOT)
        : command;
  }
}
