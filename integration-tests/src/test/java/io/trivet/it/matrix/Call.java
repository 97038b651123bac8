package io.trivet.it.matrix;

import io.trivet.it.wire.Quoted;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One generated request.
///
/// @param sources the keys that it reads or edits
/// @param destinations the keys that receive its result
record Call(List<String> arguments, List<String> sources, List<String> destinations) {
  private static final int SHOWN_ARGUMENTS = 24;

  /// A request on the one key that follows the command's name.
  static Call of(String... arguments) {
    return new Call(List.of(arguments), List.of(arguments[1]), List.of());
  }

  /// The keys of all these calls, in order.
  static List<String> keysOf(List<Call> calls) {
    return calls.stream()
        .flatMap(call -> Stream.concat(call.sources.stream(), call.destinations.stream()))
        .distinct()
        .toList();
  }

  boolean has(String option) {
    return arguments.stream().anyMatch(option::equalsIgnoreCase);
  }

  @Override
  public String toString() {
    return arguments.stream()
        .limit(SHOWN_ARGUMENTS)
        .map(argument -> Quoted.word(argument.replaceFirst(KeyNames.PREFIX + "\\w+:", "")))
        .collect(Collectors.joining(" ", "", arguments.size() > SHOWN_ARGUMENTS ? " ..." : ""));
  }
}
