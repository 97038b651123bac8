package io.trivet.server.failover;

import java.io.IOException;

/// What runs on a machine, as its member of a group, with what it leaves there when it is gone.
interface SimPart {
  boolean isRunning();

  /// Begins on what is there.
  void start() throws IOException;

  /// Its process is about to die.
  void halt();

  /// Stops in good order; this takes a while.
  void shutDown(Runnable whenDone);
}
