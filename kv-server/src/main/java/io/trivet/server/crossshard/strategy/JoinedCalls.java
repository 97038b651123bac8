package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The calls of a batch, with each run of MGETs or of MSETs joined into one call (ADR 0140). A
/// shard then decodes, parses and executes one command for all of them.
///
/// Threads: the shard's. One per attempt.
final class JoinedCalls {
  private final List<List<Call>> runs = new ArrayList<>();

  /// Appends a call.
  void add(Call call) {
    if (runs.isEmpty() || !mayJoin(runs.getLast().getFirst(), call)) {
      runs.add(new ArrayList<>());
    }
    runs.getLast().add(call);
  }

  /// All arguments of a split command belong to its keys. A sum, as DEL replies, cannot be divided.
  private static boolean mayJoin(Call first, Call next) {
    CommandSpec spec = first.spec();
    return spec.equals(next.spec())
        && first.databaseIndex() == next.databaseIndex()
        && spec.strategy() == ShardStrategy.Plain.SPLIT
        && (spec.routing().response() == ResponsePolicy.SAME
            || spec.routing().response() == ResponsePolicy.ELEMENTS_BY_KEY);
  }

  /// One plan for each run.
  List<Plan> plans(Planner planner) {
    List<Plan> plans = new ArrayList<>(runs.size());
    for (List<Call> run : runs) {
      plans.add(Planner.orError(() -> planner.plan(run.size() == 1 ? run.getFirst() : join(run))));
    }
    return plans;
  }

  private static Call join(List<Call> run) {
    Call first = run.getFirst();
    List<Bytes> arguments = new ArrayList<>(first.request().words(0, 1));
    for (Call call : run) {
      arguments.addAll(call.request().words(1, call.request().count()));
    }
    return first.spec().parse(Request.of(arguments), first.databaseIndex());
  }

  /// One reply for each call, from one for each plan. Null if a joined call has failed, because the
  /// error may concern only some of its clients.
  @Nullable List<Reply> divide(List<Reply> ofPlans) {
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      List<Call> run = runs.get(i);
      Reply reply = ofPlans.get(i);
      if (run.size() > 1 && reply instanceof Reply.Failure) {
        return null;
      }
      if (run.size() == 1 || run.getFirst().spec().routing().response() == ResponsePolicy.SAME) {
        replies.addAll(Collections.nCopies(run.size(), reply));
      } else {
        addByKey(run, ((Reply.Bulks) reply).elements(), replies);
      }
    }
    return replies;
  }

  /// Copies, because a view would keep the values of all members for the slowest client.
  private static void addByKey(
      List<Call> run, List<? extends @Nullable Bytes> values, List<Reply> replies) {
    int from = 0;
    for (Call call : run) {
      int to = from + call.request().count() - 1;
      replies.add(Reply.bulks(new ArrayList<@Nullable Bytes>(values.subList(from, to))));
      from = to;
    }
  }
}
