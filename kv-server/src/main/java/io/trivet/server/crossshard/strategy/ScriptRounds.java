package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// What scripts can ask of their attempt (ADR 0098). No callback runs once the attempt is
/// abandoned.
///
/// Threads: the shard's. One call at a time.
public final class ScriptRounds {

  /// A command that a script has called, with an accepted number of arguments.
  public record Command(int database, CommandSpec spec, Request request) {}

  private final Execution execution;
  private final Caller client;
  private final HomeShard home;
  private final Escalation escalation;
  private final boolean endsAttempt;

  /// @param endsAttempt whether no command of an EXEC follows the scripts
  ScriptRounds(
      Execution execution,
      Caller client,
      HomeShard home,
      Escalation escalation,
      boolean endsAttempt) {
    this.execution = execution;
    this.client = client;
    this.home = home;
    this.escalation = escalation;
    this.endsAttempt = endsAttempt;
  }

  /// Runs commands that use the keyspace, in their order and in as few rounds as possible.
  ///
  /// @param allowsOom whether they may add data to a shard whose memory is full
  /// @param isLast whether the scripts send no further commands
  /// @param done gets one reply per command
  /// @param torn gets the error of a command that was only partly executed; the attempt must not
  ///   commit
  public void run(
      List<Command> commands,
      boolean allowsOom,
      boolean isLast,
      Consumer<List<Reply>> done,
      Consumer<Reply> torn) {
    CommandRounds rounds = rounds(allowsOom);
    List<Plan> plans =
        commands.stream()
            .map(each -> rounds.planner().plan(each.database(), each.spec(), each.request()))
            .toList();
    rounds.run(plans, isLast && endsAttempt, done, torn);
  }

  /// Reserves home's function libraries and loads them, so that `Functions.lastSeen` is current
  /// until the attempt ends. The call of a function that cannot exist does both.
  public void reserveLibraries(Call call, Runnable done, Consumer<Reply> failed) {
    Call lookUp = Planner.parse(Request.of("fcall_ro", "", "0"), call);
    Plan plan = Planner.only(Planner.run(home.number(), List.of(anyKeyOfHome()), lookUp));
    rounds(false).run(List.of(plan), false, _ -> done.run(), failed);
  }

  /// A change of the libraries reserves the whole shard. No claim can name them, so a claim on any
  /// key makes the attempt queue behind that change instead of retrying in a loop.
  private Claim anyKeyOfHome() {
    return execution.ranges().shards().contains(home.number())
        ? new Claim.Key(0, rounds(false).planner().anyKeyOf(home.number(), "\0libraries:"), false)
        : new Claim.Shard(false);
  }

  /// Reserves the declared keys, and agrees with their shards on the script's time.
  ///
  /// @param done gets one integer: microseconds since 1970
  public void readTime(
      List<Bytes> keys, LongSupplier wallUs, Consumer<List<Reply>> done, Consumer<Reply> failed) {
    CommandRounds rounds = rounds(false);
    rounds.run(List.of(new ScriptTime(rounds.planner(), keys, wallUs).plan()), false, done, failed);
  }

  /// The attempt in which the script runs.
  public AttemptId attempt() {
    return execution.id();
  }

  /// Abandons the attempt and starts the next.
  public void restart() {
    execution.restart();
  }

  /// See [Execution#restartWithMemory].
  public void restartWithMemory() {
    execution.restartWithMemory();
  }

  private CommandRounds rounds(boolean allowsOom) {
    return new CommandRounds(
        execution, new Caller(client.keepsAccessClock(), true, allowsOom), home, escalation);
  }
}
