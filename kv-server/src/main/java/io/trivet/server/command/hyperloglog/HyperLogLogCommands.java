package io.trivet.server.command.hyperloglog;

import io.trivet.server.command.CommandSpec;
import java.util.List;

/// The commands on HyperLogLogs, in the order of the documentation.
public final class HyperLogLogCommands {

  private HyperLogLogCommands() {}

  /// All of them.
  public static List<CommandSpec> all() {
    return List.of(PfAdd.SPEC, PfCount.SPEC, PfDebug.SPEC, PfMerge.SPEC, PfSelfTest.SPEC);
  }
}
