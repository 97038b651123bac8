package io.trivet.server.command.scripting;

import io.trivet.server.command.CommandSpec;
import java.util.List;

/// The family of scripts and functions.
public final class ScriptingCommands {

  private ScriptingCommands() {}

  /// The declarations.
  public static List<CommandSpec> all() {
    return List.of(
        Eval.EVAL,
        Eval.EVAL_RO,
        Eval.EVALSHA,
        Eval.EVALSHA_RO,
        Eval.FCALL,
        Eval.FCALL_RO,
        ScriptCommand.SPEC,
        FunctionCommand.SPEC);
  }
}
