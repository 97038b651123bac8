package io.trivet.server.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A request with the required arguments of a command. Every repetition has two items, and every
/// value is 2.
public final class ExampleRequest {
  private final List<String> words = new ArrayList<>();
  private boolean hasKey;

  private ExampleRequest() {}

  /// The arguments, separated by spaces. The first key is `K1`, and all others are `K2`.
  public static String of(CommandSpec spec) {
    ExampleRequest example = new ExampleRequest();
    example.words.add(spec.name().toUpperCase(Locale.ROOT).replace('|', ' '));
    example.addRequired(spec.arguments());
    return String.join(" ", example.words);
  }

  private void addRequired(List<Argument> arguments) {
    for (Argument argument : arguments) {
      if (!argument.isOptional()
          || (argument instanceof Repeated list
              && list.count().countedBy() != null
              && list.hasKeys())) {
        add(argument);
      }
    }
  }

  private void add(Argument argument) {
    if (argument.token() != null) {
      words.add(argument.tokenText());
    }
    switch (argument) {
      case KeyArg _ -> {
        words.add(hasKey ? "K2" : "K1");
        hasKey = true;
      }
      case WordArgument<?> _ -> words.add("2");
      case RequiredChoice<?> choice -> words.add(choice.words().keywords().getFirst().text());
      case Block block -> addRequired(block.arguments());
      case Alternatives either -> add(either.arguments().getFirst());
      case Repeated list -> {
        addRequired(list.item().sequence().arguments());
        addRequired(list.item().sequence().arguments());
      }
      case Token _, Choice<?> _ -> {}
    }
  }
}
