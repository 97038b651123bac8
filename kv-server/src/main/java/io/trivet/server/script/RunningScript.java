package io.trivet.server.script;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import java.util.concurrent.atomic.AtomicReference;

/// One run of a script, as those see it who want to end it.
///
/// Threads: any. Invariants: it never has both written and been killed.
public final class RunningScript {
  private enum State {
    READING,
    WRITTEN,
    KILLED
  }

  private final Script script;
  private final Request request;
  private final long startedNs;
  private final AtomicReference<State> state = new AtomicReference<>(State.READING);

  /// @param request that has started it; owns its words if other threads get to see this
  /// @param startedNs of any value if nobody else gets to see this
  public RunningScript(Script script, Request request, long startedNs) {
    this.script = script;
    this.request = request;
    this.startedNs = startedNs;
  }

  /// What runs.
  public Script script() {
    return script;
  }

  /// What has started it.
  public Request request() {
    return request;
  }

  /// When it began, on the monotonic clock.
  public long startedNs() {
    return startedNs;
  }

  /// Whether it is a function, and not a script of EVAL.
  public boolean isFunction() {
    return script.kind() == Script.Kind.FUNCTION;
  }

  /// It is about to write; returns false if it has been killed, and must not.
  public boolean write() {
    return hasWritten() || state.compareAndSet(State.READING, State.WRITTEN);
  }

  /// Whether it has given a command that writes.
  public boolean hasWritten() {
    return state.get() == State.WRITTEN;
  }

  /// Has it end at its next look; returns false if it has written, and goes on.
  public boolean kill() {
    return state.compareAndExchange(State.READING, State.KILLED) != State.WRITTEN;
  }

  /// Whether it is to end.
  public boolean isKilled() {
    return state.get() == State.KILLED;
  }

  /// What those are told who have waited for it too long.
  public CommandError busy() {
    return new CommandError(ErrorText.BUSY, isFunction() ? "FUNCTION" : "SCRIPT");
  }
}
