package io.trivet.it.matrix;

import io.trivet.it.difference.Argument;
import io.trivet.it.difference.Payloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// Builds a well-formed request from a command's declared syntax, with arguments that find the
/// elements of a [DataSet]. Malformed requests are the subject of `DifferentialTest`.
final class CallGenerator {
  /// Where MOVE, COPY and SWAPDB put keys.
  static final int TARGET_DATABASE = 2;

  /// A time to live that outlasts every run.
  static final String LONG_TTL_S = "1000000";

  private static final String YEAR_2100_S = "4102444800";
  private static final int GET_PATTERNS = 5;
  private static final Set<String> COUNTS =
      Set.of("numkeys", "numfields", "numids", "num-vertices");

  /// Their results are approximate, or depend on the clock.
  private static final Set<String> INEXACT_OPTIONS = Set.of("ANY", "~", "IDLE", "TIME");

  private final DataCommand command;
  private final KeyNames names;
  private final SplittableRandom random;
  private final int variadicKeys;
  private final boolean isByLex;
  private final List<String> arguments = new ArrayList<>();
  private final List<String> sources = new ArrayList<>();
  private final List<String> destinations = new ArrayList<>();
  private int countIndex = -1;
  private int patterns;

  private CallGenerator(DataCommand command, KeyNames names, long seed, int variadicKeys) {
    this.command = command;
    this.names = names;
    this.random = new SplittableRandom(seed);
    this.variadicKeys = variadicKeys;
    this.isByLex = random.nextInt(3) == 0;
  }

  /// The same seed gives the same options, whatever the keys are. The options may conflict.
  ///
  /// @param variadicKeys how often a repeatable key occurs
  static Call generate(DataCommand command, KeyNames names, long seed, int variadicKeys) {
    CallGenerator generator = new CallGenerator(command, names, seed, variadicKeys);
    generator.arguments.addAll(command.syntax().names());
    generator.addAll(command.syntax().arguments(), generator.random);
    while (command.isKeyless() && generator.sources.size() < variadicKeys) {
      generator.sources.add(names.next());
    }
    return new Call(generator.arguments, generator.sources, generator.destinations);
  }

  private void addAll(List<Argument> declared, SplittableRandom parent) {
    for (Argument argument : declared) {
      if (!argument.isOptional() || parent.nextBoolean()) {
        add(argument, parent.split());
      }
    }
  }

  private void add(Argument argument, SplittableRandom own) {
    String token = argument.token();
    if (INEXACT_OPTIONS.contains(token) || (token.equals("ALPHA") && arguments.contains("BY"))) {
      return; // ALPHA leaves the order of equal weights open
    }
    int times = argument.isMultiple() ? repetitions(argument) : 1;
    for (int i = 0; i < times; i++) {
      if (!token.isEmpty() && (i == 0 || argument.hasTokenEachTime())) {
        arguments.add(token);
      }
      addOne(argument, own);
    }
    if (argument.isMultiple() && countIndex >= 0) {
      arguments.set(countIndex, Integer.toString(times));
      countIndex = -1;
    }
  }

  private int repetitions(Argument argument) {
    if (argument.name().equals("get-pattern")) {
      return GET_PATTERNS;
    }
    boolean isPerKey = argument.name().equals("weight") || command.name().startsWith("xread");
    return isPerKey || DataCommand.countKeys(List.of(argument)) > 0 ? variadicKeys : 3;
  }

  private void addOne(Argument argument, SplittableRandom own) {
    List<Argument> inner = argument.arguments();
    switch (argument.type()) {
      case "pure-token" -> {}
      case "oneof" -> add(inner.get(own.nextInt(inner.size())), own);
      case "block" -> addAll(inner, own);
      case "key" -> {
        arguments.add(names.next());
        boolean isDestination = argument.name().matches("dest.*|dst|newkey|store.*");
        (isDestination ? destinations : sources).add(arguments.getLast());
      }
      default -> {
        if (COUNTS.contains(argument.name())) {
          countIndex = arguments.size();
        }
        arguments.add(value(argument, own));
      }
    }
  }

  /// An unknown argument gets a small number, which is also an element of every collection.
  private String value(Argument argument, SplittableRandom own) {
    boolean isStream = command.syntax().group().equals("stream");
    return switch (argument.name()) {
      case "seconds" -> LONG_TTL_S;
      case "milliseconds" -> isStream ? "1" : LONG_TTL_S + "000";
      case "unix-time-seconds" -> YEAR_2100_S;
      case "unix-time-milliseconds" -> YEAR_2100_S + "000";
      case "timeout" -> "100";
      case "ttl", "cursor", "min-idle-time", "index1" -> "0";
      case "db", "destination-db", "index2" -> Integer.toString(TARGET_DATABASE);
      case "pattern" -> "*";
      case "by-pattern", "get-pattern" -> names.lookup(patterns++, "*");
      case "type" -> "string";
      case "serialized-value" -> Payloads.ofList("1", "2");
      case "encoding" -> "u8";
      case "overflow-block" -> "SAT";
      case "subcommand" -> "GETREG";
      case "ifdeq-digest", "ifdne-digest" -> "0123456789abcdef";
      case "longitude", "latitude" -> Double.toString(own.nextDouble(-1, 1));
      case "radius", "width", "height" -> any(own, "60", "500");
      case "unit" -> "km";
      case "group" -> any(own, DataSet.GROUP, "new");
      case "id", "last-id" -> any(own, "0", "1", "2", ">", "999999999");
      case "start", "min" -> isByLex || isStream ? "-" : any(own, "0", "2");
      case "stop", "end", "max" -> isByLex || isStream ? "+" : any(own, "5", "999999999");
      default -> Integer.toString(own.nextInt(DataSet.SMALL_ELEMENTS + 1));
    };
  }

  private static String any(SplittableRandom random, String... values) {
    return values[random.nextInt(values.length)];
  }
}
