package io.trivet.server.lua;

import org.jspecify.annotations.Nullable;

/// What belongs to one run of a script, and is gone with it.
///
/// Threads: the interpreter's.
final class Run {
  /// For each of many values that are handed to Lua. It hashes at most 31 bytes of a string, and
  /// compares a new one with all of the same hash: with thousands of them, that takes milliseconds.
  static final int STEPS_PER_ELEMENT = 100;

  /// Steps of builtins, about as long as an instruction each, between two polls.
  static final int STEPS_PER_POLL = 20_000;

  private final ScriptHost host;
  private long stepsLeft = STEPS_PER_POLL;
  private int protocol = 2;
  private @Nullable String stopReason;
  private @Nullable Throwable thrown;

  Run(ScriptHost host) {
    this.host = host;
  }

  ScriptHost host() {
    return host;
  }

  /// The version of RESP in which the script sees replies.
  int protocol() {
    return protocol;
  }

  void protocol(int version) {
    protocol = version;
  }

  /// Accounts for work that Lua's count of instructions does not see.
  ///
  /// @throws LuaError if the host stops the run
  void spend(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      poll();
      if (isStopped()) {
        throw LuaError.onTop();
      }
    }
  }

  /// Asks the host whether to go on, unless the run is stopped.
  void poll() {
    stepsLeft = STEPS_PER_POLL;
    if (!isStopped()) {
      stopReason = host.poll();
    }
  }

  /// Stops the run; [#rethrow] hands `cause` on.
  void fail(Throwable cause) {
    if (thrown == null) {
      thrown = cause;
    }
  }

  boolean isStopped() {
    return stopReason != null || thrown != null;
  }

  /// The error with which the host has stopped the run, if it has.
  @Nullable String stopReason() {
    return stopReason;
  }

  /// Throws what Java code has thrown beneath Lua, if any has.
  void rethrow() {
    switch (thrown) {
      case null -> {}
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      default -> throw new AssertionError("nothing declares it", thrown);
    }
  }
}
