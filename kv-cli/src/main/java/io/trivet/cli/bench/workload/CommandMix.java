package io.trivet.cli.bench.workload;

import io.trivet.cli.bench.workload.Step.Trigger;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Which commands are sent, and how often each in proportion to the others.
public final class CommandMix {
  private static final int MAX_COMMANDS = 127;
  private static final int MAX_WEIGHT = 1_000_000;

  private final String text;
  private final Step[] steps;

  /// `cumulated[k]` is the weight of commands 0 to k.
  private final int[] cumulated;

  CommandMix(String text, List<Step> steps) {
    if (steps.size() > MAX_COMMANDS) {
      throw new IllegalArgumentException("a mix of more than " + MAX_COMMANDS + " commands");
    }
    this.text = text;
    this.steps = steps.toArray(Step[]::new);
    this.cumulated = new int[steps.size()];
    int sum = 0;
    for (int index = 0; index < cumulated.length; index++) {
      sum += steps.get(index).weight();
      cumulated[index] = sum;
    }
  }

  /// Only one command: a name of [NamedCommands], or a text with placeholders if it has a blank.
  public static CommandMix single(String command, KeyLayout layout, int valueBytes) {
    String stripped = command.strip();
    boolean isText = stripped.indexOf(' ') >= 0;
    String name = isText ? stripped.substring(0, stripped.indexOf(' ')) : stripped;
    String body = isText ? stripped : NamedCommands.text(stripped);
    CommandTemplate template = CommandTemplate.of(name, body, layout, valueBytes);
    return new CommandMix(stripped, List.of(Step.drawn(template, 1)));
  }

  /// Reads names with weights, such as `get=90,set=10`.
  ///
  /// @throws IllegalArgumentException if the text is ill-formed or a name is unknown
  public static CommandMix parse(String mix, KeyLayout layout, int valueBytes) {
    List<Step> steps = new ArrayList<>();
    for (String part : mix.split(",", -1)) {
      String[] pair = part.strip().split("=", -1);
      if (pair.length != 2) {
        throw new IllegalArgumentException("--mix expects NAME=WEIGHT,NAME=WEIGHT, not " + mix);
      }
      String body = NamedCommands.text(pair[0]);
      steps.add(Step.drawn(CommandTemplate.of(pair[0], body, layout, valueBytes), weight(pair[1])));
    }
    return new CommandMix(mix.strip(), steps);
  }

  /// The text it was read from.
  public String text() {
    return text;
  }

  /// How many commands there are; they are numbered from 0.
  int size() {
    return steps.length;
  }

  CommandTemplate template(int command) {
    return steps[command].template();
  }

  ReplyShape reply(int command) {
    return steps[command].reply();
  }

  /// Whether the command after this one has that trigger.
  boolean isFollowedBy(int command, Trigger trigger) {
    return command + 1 < steps.length && steps[command + 1].trigger() == trigger;
  }

  /// The names of the commands, by number.
  List<String> names() {
    return List.of(steps).stream().map(step -> step.template().name()).toList();
  }

  /// Length of the longest operation.
  int maxBytes() {
    int longest = 0;
    for (Step step : steps) {
      longest = Math.max(longest, step.template().bytes());
    }
    return longest;
  }

  /// Draws the number of a command.
  int next(SplittableRandom random) {
    int last = cumulated.length - 1;
    if (last == 0) {
      return 0;
    }
    int drawn = random.nextInt(cumulated[last]);
    int command = 0;
    while (drawn >= cumulated[command]) {
      command++;
    }
    return command;
  }

  /// @throws IllegalArgumentException if the text is no weight
  static int weight(String text) {
    try {
      int weight = Integer.parseInt(text);
      if (weight >= 1 && weight <= MAX_WEIGHT) {
        return weight;
      }
    } catch (NumberFormatException _) {
      // Told below, like a number out of range.
    }
    throw new IllegalArgumentException(
        "a weight must be a number from 1 to " + MAX_WEIGHT + ", not " + text);
  }
}
