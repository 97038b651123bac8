package io.trivet.server.command;

import io.trivet.server.script.Script;

/// A command that runs a client's script or function: the flags of that, not of the command, say
/// whether it may run during a pause or on stale data.
public interface ScriptRunner extends ScriptHandler {
  /// What a call would run. Changes no data.
  ///
  /// @throws io.trivet.server.reply.CommandError if there is no such thing
  Script script(Call call, ScriptScope scope);
}
