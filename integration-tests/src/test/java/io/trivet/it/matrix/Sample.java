package io.trivet.it.matrix;

import java.util.List;
import java.util.SplittableRandom;

/// Identifies a case. The seed determines its arguments and data.
record Sample(Scenario scenario, DataCommand command, long seed) {

  /// A case that can run beside others. Half of them have a multi-key command.
  static Sample draw(Scenario scenario, List<DataCommand> commands, SplittableRandom random) {
    boolean isMultiKey = random.nextBoolean();
    List<DataCommand> fitting =
        commands.stream()
            .filter(each -> each.isMultiKey() == isMultiKey)
            .filter(each -> !each.isKeyless() && each.fits(scenario))
            .toList();
    return new Sample(scenario, fitting.get(random.nextInt(fitting.size())), random.nextLong());
  }

  /// The value of `trivet.matrix.case` that repeats it.
  @Override
  public String toString() {
    return scenario + "/" + command.name() + "/" + seed;
  }
}
