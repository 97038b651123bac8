package io.trivet.server.script;

import io.trivet.server.lua.Interpreter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/// The interpreters of a member, made when they are needed: as many as have run at the same time,
/// so one for each event loop and worker at most. The one that was used last is lent first, which
/// has compiled what is in use.
///
/// Threads: any.
public final class Interpreters implements AutoCloseable {
  private final LongSupplier limitBytes;
  private final List<Interpreter> all = new ArrayList<>(); // Threads: under this lock
  private final Deque<Interpreter> idle = new ArrayDeque<>(); // the same
  private boolean isClosed; // the same

  /// @param limitBytes what one may hold
  Interpreters(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// An interpreter that is the caller's until [#giveBack].
  public synchronized Interpreter borrow() {
    if (idle.isEmpty()) {
      all.add(new Interpreter(limitBytes.getAsLong()));
      return all.getLast();
    }
    return idle.pop();
  }

  /// Ends a loan.
  public synchronized void giveBack(Interpreter interpreter) {
    idle.push(interpreter);
    if (isClosed) {
      trim();
    }
  }

  /// Frees those that are not in use.
  public synchronized void trim() {
    all.removeAll(idle);
    idle.forEach(Interpreter::close);
    idle.clear();
  }

  /// The native memory of all.
  public synchronized long memoryBytes() {
    return all.stream().mapToLong(Interpreter::memoryBytes).sum();
  }

  /// Frees all; those in use when they come back.
  @Override
  public synchronized void close() {
    isClosed = true;
    trim();
  }
}
