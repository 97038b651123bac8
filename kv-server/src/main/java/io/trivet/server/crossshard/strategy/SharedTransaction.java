package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One transaction that executes the requests of several clients, in their order (ADR 0132).
///
/// No client gets its refusal: a member for which it has had no effect runs alone afterwards.
///
/// Threads: the shard's. Invariants: if an attempt commits, exactly the members in `executed` have
/// had an effect.
final class SharedTransaction implements CrossShardRequest {
  /// The receipts are recorded at once, and must fit in the backlog of the `ReceiptLog`.
  private static final long MAX_WRITE_REPLY_BYTES = 256 << 10;

  private final List<BatchMember> members;
  private final BatchQueue.Access access;
  private final HomeShard home;
  private final GroupCommit owner;
  private final RequestMemory.Lease results;
  private final List<BatchMember> executed = new ArrayList<>();
  private @Nullable ScriptBatch scripts;
  private long replyBytes;
  private boolean isDecided;
  private boolean isRolledBack;

  /// @param members of one [BatchQueue]; even a single script gains, because it needs no thread
  SharedTransaction(
      List<BatchMember> members, BatchQueue.Access access, HomeShard home, GroupCommit owner) {
    this.members = members;
    this.access = access;
    this.home = home;
    this.owner = owner;
    this.results = members.getFirst().resultMemory().another();
  }

  /// A single script delays no other member, so it needs no time limit and suspends nothing.
  @Override
  public boolean hasSeveralMembers() {
    return members.size() > 1;
  }

  /// The one round of other members claims all that they use.
  @Override
  public List<Claim> claims() {
    List<Claim> claims = new ArrayList<>();
    if (access.isScript()) {
      members.forEach(member -> claims.addAll(member.claims()));
    }
    return claims;
  }

  @Override
  public List<Watch> watches() {
    return List.of();
  }

  @Override
  public RequestMemory.Lease resultMemory() {
    return results;
  }

  @Override
  public boolean waitsForShards() {
    return false;
  }

  @Override
  public void execute(Execution execution) {
    CommandRounds rounds =
        new CommandRounds(execution, members.getFirst().caller(), home, new Escalation());
    if (access.isScript()) {
      scripts = new ScriptBatch(execution.id(), rounds, owner.scheduler, ownerOfScripts(execution));
      scripts.run(members);
      return;
    }
    Call first = members.getFirst().calls().getFirst();
    if (first.spec().strategy() instanceof ShardStrategy.FirstReady(ValueType type)) {
      Plan pops = new FirstReady(rounds.planner(), first, type, members.size()).plan();
      rounds.run(
          List.of(pops),
          true,
          replies -> popped(replies.getFirst(), execution),
          _ -> rollBack(execution));
      return;
    }
    JoinedCalls calls = new JoinedCalls();
    for (BatchMember member : members) {
      for (Call call : member.calls()) {
        calls.add(call);
      }
    }
    rounds.run(
        calls.plans(rounds.planner()),
        true,
        replies -> replied(calls.divide(replies), execution),
        _ -> rollBack(execution));
  }

  private ScriptBatch.Owner ownerOfScripts(Execution execution) {
    return new ScriptBatch.Owner() {
      @Override
      public boolean returned(BatchMember member, Reply reply) {
        return deliver(member, List.of(reply));
      }

      @Override
      public void commit() {
        execution.commit();
      }

      @Override
      public void rollBack() {
        SharedTransaction.this.rollBack(execution);
      }
    };
  }

  /// A pop that has found its key empty must still try the later keys.
  private void popped(Reply reply, Execution execution) {
    if (reply instanceof Reply.Failure) {
      rollBack(execution); // of the first pop; later ones may have taken elements
      return;
    }
    List<? extends Reply> replies =
        reply instanceof Reply.Aggregate all ? all.elements() : List.of();
    for (int i = 0; i < replies.size(); i++) {
      if (!(replies.get(i) instanceof Reply.Absent)
          && !deliver(members.get(i), List.of(replies.get(i)))) {
        rollBack(execution);
        return;
      }
    }
    if (executed.isEmpty()) {
      execution.rollBack(); // a shard may have prepared although nothing was popped (T16)
    } else {
      execution.commit();
    }
  }

  private void replied(@Nullable List<Reply> replies, Execution execution) {
    if (replies == null) {
      rollBack(execution);
      return;
    }
    int from = 0;
    for (BatchMember member : members) {
      int to = from + member.calls().size();
      if (!deliver(member, List.copyOf(replies.subList(from, to)))) {
        rollBack(execution);
        return;
      }
      from = to;
    }
    execution.commit();
  }

  /// Refuses a lack of memory, which the other members may have caused, and replies that would have
  /// to be charged to the member.
  private boolean deliver(BatchMember member, List<Reply> replies) {
    long bytes = 0;
    for (Reply reply : replies) {
      bytes += ReplySize.bytes(reply);
      if (bytes > RequestBudget.SMALL_BYTES || isOutOfMemory(reply)) {
        return false;
      }
    }
    member.executed(replies);
    executed.add(member);
    replyBytes += bytes;
    return access.onlyReads() || replyBytes <= MAX_WRITE_REPLY_BYTES;
  }

  static boolean isOutOfMemory(Reply reply) {
    return reply instanceof Reply.Failure(String text) && text.startsWith("OOM ");
  }

  private void rollBack(Execution execution) {
    abandoned();
    isRolledBack = true;
    execution.rollBack();
  }

  @Override
  public void abandoned() {
    if (scripts != null) {
      scripts.abandon();
    }
    if (!isDecided) {
      (access.isScript() ? members : executed).forEach(BatchMember::abandoned);
      executed.clear();
      replyBytes = 0;
    }
  }

  /// Alone, most members would need neither that memory nor that key.
  @Override
  public void awaitsRetry() {
    owner.cancel(this);
  }

  @Override
  public void deciding() {
    isDecided = true;
    executed.forEach(BatchMember::deciding);
  }

  @Override
  public void decided(long sequence) {
    executed.forEach(member -> member.decided(sequence));
  }

  @Override
  public int requestCount() {
    return executed.size();
  }

  @Override
  public Collection<Claim> claimsOf(int part, Supplier<Collection<Claim>> all) {
    List<Claim> claims = new ArrayList<>();
    for (Call call : executed.get(part).calls()) {
      claims.addAll(Planner.claims(call, home));
    }
    return claims;
  }

  @Override
  public void ended(Outcome outcome) {
    results.release();
    if (hasSeveralMembers() && (isRolledBack || !(outcome instanceof Outcome.Completed))) {
      owner.suspend(access);
    }
    for (BatchMember member : members) {
      if (executed.contains(member)) {
        SharedScript script = member.script();
        if (script != null) {
          script.report();
        }
        member.ended(outcome);
      } else {
        owner.runAlone(member);
      }
    }
    owner.ended(this);
  }
}
