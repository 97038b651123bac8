package io.trivet.server.dispatch;

import io.trivet.server.command.Call;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.lua.Interpreter;
import io.trivet.server.lua.Outcome;
import io.trivet.server.lua.ScriptHost;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
import io.trivet.server.script.Scripts;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Session;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One command of scripts or functions within an attempt.
///
/// Threads: the attempt's.
final class ScriptCall implements ScriptScope {

  private final Attempt attempt;
  private final Call call;
  private final Session session;
  private final Scripts scripts;
  private @Nullable Catalog pinned;

  ScriptCall(Attempt attempt, Call call) {
    this.attempt = attempt;
    this.call = call;
    this.session = attempt.session();
    this.scripts = session.server().scripts();
  }

  @Override
  public ServerAccess server() {
    return session.server();
  }

  @Override
  public Catalog catalog() {
    return pinned != null ? pinned : loader().catalog(libraries());
  }

  /// Reads the libraries once, so that a call need not hold their slot while it runs (ADR 0085).
  /// During a long run they cannot change, because [#store] waits for the turn.
  void pinCatalog() {
    pinned = catalog();
  }

  /// Validates the pinned libraries at the end of a brief call, while it holds all its slots. It
  /// could otherwise have read data that was written after its function was replaced.
  ///
  /// @throws TakeBackException if they have changed
  void requireUnchangedCatalog() {
    if (pinned != null
        && attempt.mode() == Attempt.Mode.BRIEF
        && pinned != scripts.functions().lastSeen()) {
      throw TakeBackException.forWorker();
    }
  }

  @Override
  public void store(Catalog catalog) {
    Libraries stored = libraries(); // first: a turn that is taken later reads what is stored here
    if (attempt.mode() == Attempt.Mode.BRIEF && scripts.longRun().isTaken()) {
      throw TakeBackException.forWorker();
    }
    scripts.functions().store(stored, catalog);
  }

  private Libraries libraries() {
    attempt.requireSlot(Libraries.SLOT);
    return attempt.txn().libraries();
  }

  @Override
  public Library load(Bytes text) {
    return loader().load(text);
  }

  private LibraryLoader loader() {
    return new LibraryLoader(server(), attempt.limits()::checkTime, attempt::tell);
  }

  @Override
  public Reply run(Script script, List<Bytes> keys, List<Bytes> arguments) {
    Shared shared = attempt.shared();
    int database = session.databaseIndex();
    long startedNs = attempt.mode() == Attempt.Mode.LONG ? shared.clock().monotonicNs() : 0;
    RunningScript running = new RunningScript(script, call.request(), startedNs);
    ScriptRules rules = new ScriptRules(attempt, running, call.spec(), keys);
    rules.admit();
    attempt.tell(() -> shared.observer().began(call.spec(), session, call.request(), database));
    CommandHost host = new CommandHost(attempt, running, rules);
    Outcome outcome = interpret(running, keys, arguments, host);
    session.select(database);
    host.end(outcome);
    return disarmed(outcome.reply());
  }

  private Outcome interpret(
      RunningScript running, List<Bytes> keys, List<Bytes> arguments, ScriptHost host) {
    Script script = running.script();
    Interpreter interpreter = scripts.interpreters().borrow();
    show(running);
    try {
      return running.isFunction()
          ? interpreter.call(script.chunk(), script.name(), keys, arguments, host)
          : interpreter.run(script.chunk(), script.name(), keys, arguments, host);
    } finally {
      show(null);
      scripts.interpreters().giveBack(interpreter);
    }
  }

  private void show(@Nullable RunningScript running) {
    if (attempt.mode() == Attempt.Mode.LONG) {
      scripts.longRun().script(running);
    }
  }

  /// Another node takes an error of the role to mean that nothing was executed, and sends the
  /// command again: a script that has run must not be able to say that (I28).
  private Reply disarmed(Reply reply) {
    return session.entrance() == Entrance.PEER
            && reply instanceof Reply.Failure(String text)
            && CommandError.isOfRole(text)
        ? Reply.error("ERR " + text)
        : reply;
  }
}
