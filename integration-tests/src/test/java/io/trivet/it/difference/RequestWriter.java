package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.Reference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/// Writes requests by the syntax of their commands, most of them well-formed.
final class RequestWriter {
  /// Arguments that say how often the next one repeats.
  private static final Set<String> COUNTS =
      Set.of("numkeys", "numfields", "numids", "num-vertices");

  private final Random random;
  private final Vocabulary vocabulary;
  private final Reference reference;
  private List<String> words = List.of();
  private String group = "";
  private int countPlace;
  private int keys;
  private boolean readsStreams;

  RequestWriter(Random random, Vocabulary vocabulary, Reference reference) {
    this.reference = reference;
    this.random = random;
    this.vocabulary = vocabulary;
  }

  /// A request of this command.
  List<String> request(Syntax syntax) {
    words = new ArrayList<>();
    group = syntax.group();
    countPlace = -1;
    keys = 0;
    readsStreams = syntax.name().startsWith("xread");
    syntax.names().forEach(name -> words.add(vocabulary.inAnyCase(name)));
    add(shuffled(syntax.arguments()));
    if (syntax.name().equals("xadd")) {
      approximateLimitedTrim();
    }
    if (random.nextInt(20) == 0) {
      spoil();
    }
    if (syntax.name().startsWith("b") && !group.equals("bitmap")) {
      shortenWait(syntax.name().endsWith("mpop") ? 1 : words.size() - 1);
    }
    return List.copyOf(words);
  }

  private void add(List<Argument> arguments) {
    for (Argument argument : arguments) {
      if (!argument.isOptional() || random.nextInt(3) == 0) {
        add(argument);
        if (isOption(argument) && random.nextInt(30) == 0) {
          add(argument); // given twice: some commands take the last, some refuse it
        }
      }
    }
  }

  private void add(Argument argument) {
    int times = argument.isMultiple() ? times(argument) : 1;
    for (int i = 0; i < times; i++) {
      if (!argument.token().isEmpty() && (i == 0 || argument.hasTokenEachTime())) {
        words.add(vocabulary.inAnyCase(argument.token()));
      }
      addOne(argument);
    }
    if (argument.type().equals("key")) {
      keys = times;
    }
    if (argument.isMultiple() && countPlace >= 0) {
      words.set(countPlace, random.nextInt(12) == 0 ? vocabulary.stray() : "" + times);
      countPlace = -1;
    }
  }

  private int times(Argument argument) {
    boolean isForEachKey =
        argument.name().equals("weight") || readsStreams && argument.name().equalsIgnoreCase("id");
    if (argument.name().equals("vertices")) {
      return 2 + random.nextInt(6);
    }
    return isForEachKey && random.nextInt(8) > 0 ? keys : 1 + random.nextInt(3);
  }

  private void addOne(Argument argument) {
    switch (argument.type()) {
      case "key" -> words.add(vocabulary.key(group));
      case "pure-token" -> {
        if (argument.token().isEmpty()) {
          words.add(vocabulary.inAnyCase(argument.name()));
        }
      }
      case "oneof" -> add(argument.arguments().get(random.nextInt(argument.arguments().size())));
      case "block" -> add(argument.arguments());
      default -> {
        if (COUNTS.contains(argument.name())) {
          countPlace = words.size();
        }
        words.add(argument.name().equalsIgnoreCase("id") ? id(argument) : word(argument));
      }
    }
  }

  private String id(Argument argument) {
    String command = words.getFirst().toLowerCase(Locale.ROOT);
    if (command.equals("xreadgroup") && random.nextBoolean()) {
      return ">";
    }
    // An idempotent XADD takes no other ID.
    boolean isIdempotent = words.stream().anyMatch(word -> word.matches("(?i)IDMP(AUTO)?"));
    return command.equals("xadd") && random.nextInt(8) < (isIdempotent ? 7 : 1)
        ? "*"
        : word(argument);
  }

  private String word(Argument argument) {
    return vocabulary.word(argument, group);
  }

  /// LIMIT needs `~`, and XADD has so many other ways to fail that it would hardly ever succeed
  /// with it. A request with `=` stays as it is, for the error.
  private void approximateLimitedTrim() {
    if (words.stream().anyMatch("LIMIT"::equalsIgnoreCase)
        && !words.contains("=")
        && !words.contains("~")) {
      for (int i = words.size() - 1; i > 1; i--) {
        if (words.get(i).matches("(?i)MAXLEN|MINID")) {
          words.add(i + 1, "~");
        }
      }
    }
  }

  /// No request waits longer than some milliseconds.
  private void shortenWait(int place) {
    if (place > 0 && place < words.size()) {
      words.set(place, vocabulary.wait(words.get(place)));
    }
  }

  /// Options in another order, at times.
  private List<Argument> shuffled(List<Argument> arguments) {
    int first = arguments.size();
    while (first > 0 && isMovable(arguments.get(first - 1))) {
      first--;
    }
    List<Argument> order = new ArrayList<>(arguments);
    if (random.nextInt(3) == 0) {
      Collections.shuffle(order.subList(first, order.size()), random);
    }
    return order;
  }

  /// Redis also takes options after a list of fields or IDs.
  private boolean isMovable(Argument argument) {
    return isOption(argument)
        || (reference == Reference.REDIS && argument.token().matches("FIELDS|IDS"));
  }

  private static boolean isOption(Argument argument) {
    return argument.isOptional()
        && (!argument.token().isEmpty()
            || argument.arguments().stream().allMatch(RequestWriter::isNamed));
  }

  private static boolean isNamed(Argument argument) {
    return !argument.token().isEmpty();
  }

  /// Makes a fault: a word too many, too few, doubled, or another.
  private void spoil() {
    int place = 1 + random.nextInt(words.size());
    switch (random.nextInt(4)) {
      case 0 -> words.add(place, vocabulary.stray());
      case 1 -> words.subList(Math.min(place, words.size() - 1), words.size()).clear();
      case 2 -> words.add(place, words.get(place - 1));
      default -> words.set(Math.min(place, words.size() - 1), vocabulary.stray());
    }
    if (words.isEmpty()) {
      words.add("");
    }
  }
}
