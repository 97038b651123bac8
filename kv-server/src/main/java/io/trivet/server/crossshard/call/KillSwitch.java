package io.trivet.server.crossshard.call;

import io.trivet.server.resp.Request;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
import io.trivet.server.view.ServerAccess;
import org.jspecify.annotations.Nullable;

/// Lets SCRIPT KILL and FUNCTION KILL end a script across shards. Its writes are only drafts, so it
/// counts as one that has not written for as long as the switch is armed.
///
/// Threads: the script's.
final class KillSwitch {
  private final ServerAccess server;
  private final Request request;
  private @Nullable RunningScript shown;
  private boolean wasKilled;

  /// @param request that runs the script; owns its arguments
  KillSwitch(ServerAccess server, Request request) {
    this.server = server;
    this.request = request;
  }

  /// Shows the script as running since now.
  void arm(Script script) {
    RunningScript running = new RunningScript(script, request, server.clock().monotonicNs());
    shown = running;
    server.scripts().acrossShards().add(running);
  }

  /// Hides the script. A kill that was answered with OK is never lost.
  void disarm() {
    RunningScript running = shown;
    if (running != null) {
      server.scripts().acrossShards().remove(running);
      wasKilled |= !running.write();
      shown = null;
    }
  }

  boolean isKilled() {
    return wasKilled || (shown != null && shown.isKilled());
  }
}
