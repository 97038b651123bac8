package io.trivet.server.crossshard.strategy;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.CommandError;
import java.util.function.Consumer;

/// Runs the clients' requests whose home is this shard, during one epoch.
///
/// Threads: the shard's, for calls and answers.
public final class HomeRequests {
  private final ShardTransactions transactions;
  private final HomeShard home;
  private final WaitQueues waits;
  private final GroupCommit groups;

  /// @param scheduler the shard's thread
  public HomeRequests(ShardTransactions transactions, AgentScheduler scheduler, HomeShard home) {
    this.transactions = transactions;
    this.home = home;
    this.waits = new WaitQueues(transactions, scheduler);
    this.groups = new GroupCommit(transactions, scheduler, home);
  }

  /// Starts a request. A blocking command waits here until its timeout.
  ///
  /// @param scripts used only if the request has any
  /// @param results counts the results of its steps; the caller releases it after the answer
  /// @param receipt suspended; it is completed if the request appends a frame
  /// @param answered called exactly once, possibly within this call
  public RunningCommand start(
      ReceivedRequest request,
      HomeScripts scripts,
      RequestMemory.Lease results,
      Receipt receipt,
      Consumer<Answer> answered) {
    if (request instanceof ReceivedRequest.Single single && waits(single)) {
      BlockingCommand command =
          new BlockingCommand(
              single, home, transactions, groups, waits, results, receipt, answered);
      command.start();
      return command;
    }
    CommandTransaction transaction =
        new CommandTransaction(request, home, groups, scripts, results, receipt, answered);
    if (transaction.mayShareTransaction()) {
      groups.submit(transaction);
    } else {
      transactions.submit(transaction);
    }
    return new RunningCommand() {
      @Override
      public void cancel() {
        groups.cancel(transaction);
      }

      @Override
      public void clientLeft() {
        transaction.clientLeft();
      }

      @Override
      public void withdraw() {
        cancel();
      }
    };
  }

  private static boolean waits(ReceivedRequest.Single single) {
    try {
      return single.spec().handler() instanceof BlockingHandler handler
          && handler.timeoutMs().applyAsLong(single.spec().parse(single.request()))
              != BlockingHandler.NOT_AT_ALL;
    } catch (CommandError _) {
      return false;
    }
  }

  /// The epoch has ended, and so have the [ShardTransactions]: commands that still wait are
  /// rerouted.
  public void close() {
    waits.close();
  }
}
