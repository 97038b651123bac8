package io.trivet.cli.bench.workload;

import io.trivet.cli.bench.workload.Step.Trigger;
import java.util.ArrayList;
import java.util.List;

/// Reads the file of `--workload`. Each line is `WHEN REPLY COMMAND`, a comment or empty:
///
/// ```
/// # cache-aside
/// 9     $100|_  GET {key}
/// miss  +       SET {key} {value:100}
/// 1     :       INCR visits:{key}
/// then  :1      EXPIRE visits:{key} 60
/// ```
///
/// WHEN is a weight or a [Trigger], REPLY a [ReplyShape], and COMMAND a [CommandTemplate]. Reports
/// name a command with its line number, as in `get#2`.
public final class WorkloadFile {
  private WorkloadFile() {}

  /// The commands of these lines.
  ///
  /// @param name what reports and messages call the file
  /// @throws IllegalArgumentException if a line is malformed or the file has no command
  public static CommandMix parse(
      String name, List<String> lines, KeyLayout layout, int valueBytes) {
    List<Step> steps = new ArrayList<>();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index).strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        try {
          steps.add(step(line, index + 1, layout, valueBytes));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException(name + ":" + (index + 1) + ": " + e.getMessage(), e);
        }
      }
    }
    if (steps.isEmpty() || steps.getFirst().trigger() != Trigger.DRAWN) {
      throw new IllegalArgumentException(name + " must begin with a command that has a weight");
    }
    return new CommandMix(name, steps);
  }

  private static Step step(String line, int number, KeyLayout layout, int valueBytes) {
    String[] fields = line.split("\\s+", 3);
    if (fields.length < 3) {
      throw new IllegalArgumentException("expected WEIGHT, then or miss, a reply and a command");
    }
    ReplyShape reply = ReplyShape.parse(fields[1]);
    String name = fields[2].split("\\s", 2)[0] + "#" + number;
    CommandTemplate template = CommandTemplate.of(name, fields[2], layout, valueBytes);
    return switch (fields[0]) {
      case "then" -> new Step(template, Trigger.THEN, 0, reply);
      case "miss" -> new Step(template, Trigger.MISS, 0, reply);
      default -> new Step(template, Trigger.DRAWN, CommandMix.weight(fields[0]), reply);
    };
  }
}
