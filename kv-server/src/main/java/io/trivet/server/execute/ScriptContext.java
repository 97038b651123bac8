package io.trivet.server.execute;

import io.trivet.server.command.CallingScript;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.RunningScript;
import io.trivet.server.session.Session;
import org.jspecify.annotations.Nullable;

/// The transaction in which a script runs: one of this shard, or one across shards.
///
/// Threads: the script's. Any method may throw to end the script past every `pcall`.
public interface ScriptContext {
  ExecutionServices services();

  Session session();

  Scratch scratch();

  /// Whether the script may use the keys of all shards.
  boolean spansShards();

  /// Whether the script may not begin to write what needs memory.
  boolean isMemoryFull();

  /// Whether the transaction began on a member that takes no writes.
  boolean isReadOnly();

  /// Throws a `ReadOnlyException` if [#isReadOnly].
  void requireWritable();

  /// The seed of `math.random`, which a restart keeps. Otherwise the numbers that lead to a cold
  /// key or to another shard would be drawn too rarely.
  long randomSeed();

  /// The time for TIME: no earlier script on the declared keys has seen a later one (ADR 0107).
  long timeUs();

  /// Enforces the time limit, and returns the monotonic time.
  long checkTime();

  /// Whether the script was killed in a way that its [RunningScript] does not show.
  boolean isKilled();

  /// Executes a command that the script has called and may call. Its error is its reply.
  ///
  /// @param startedNs now
  Reply executeCalled(CommandSpec spec, Request request, CallingScript script, long startedNs);

  /// Selects a database for the session.
  void select(int database);

  /// The script begins; null when it has ended.
  void show(@Nullable RunningScript running);

  /// Tells statistics or monitors of something, once it is not expected to happen again.
  void tell(Runnable telling);

  /// Counts a reply that is part of another, if it is an error.
  void countError(Reply reply);
}
