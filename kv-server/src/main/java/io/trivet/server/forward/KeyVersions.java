package io.trivet.server.forward;

import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/// Asks the primaries about a client's keys, each about its own. WATCH keeps their answers in the
/// client's session, so it needs no connection of its own (ADR 0096).
///
/// Threads: the client's event loop.
final class KeyVersions {
  private static final Bytes WATCH = Bytes.utf8("WATCH");
  private static final Bytes EXISTS = Bytes.utf8("EXISTS");

  /// @param isMisrouted whether a split has kept the shard from answering
  private record Answer(WholeReply reply, boolean isMisrouted) {}

  private final Session session;
  private final LaneLoop lanes;
  private final PendingRequests pending;

  KeyVersions(Session session, LaneLoop lanes, PendingRequests pending) {
    this.session = session;
    this.lanes = lanes;
    this.pending = pending;
  }

  /// Executes WATCH. If a shard answers with an error, none of the keys is watched.
  RequestState watch(Request request, ClusterFacts facts) {
    Request kept = request.copy();
    askEach(
        kept.words(1, kept.count()),
        facts,
        keys -> CrossShardPrefix.of(request(kept.word(0), keys)),
        answers -> watched(kept, answers));
    return RequestState.WAITING;
  }

  private void watched(Request request, List<Answer> answers) {
    WholeReply error =
        answers.stream().map(Answer::reply).filter(WholeReply::isError).findFirst().orElse(null);
    if (answers.stream().anyMatch(Answer::isMisrouted)) {
      pending.routeAgain(request);
    } else if (error != null) {
      if (error.startsWith("-OOM ")) {
        session.transaction().refuseWatch();
      }
      pending.answer(error.bytes().retain());
    } else {
      answers.forEach(each -> keep(each.reply()));
      pending.answer(lanes.encoded(Reply.OK, session.protocol()));
    }
  }

  private void keep(WholeReply reply) {

    List<Transaction.Watched> watches = CrossShardPrefix.decode(reply.bulk());
    if (watches == null) {
      session.transaction().loseWatch();
    } else {
      session.transaction().watchRemotely(watches);
    }
  }

  /// Has the private lanes of a client that tracks keys read them, so that their next changes are
  /// reported. If a shard answers with an error, the keys are invalidated instead.
  void track(List<Bytes> keys, Tracker tracker, Runnable next) {
    askEach(
        keys,
        lanes.cluster().facts(),
        own -> request(EXISTS, own),
        answers -> {
          if (answers.stream().anyMatch(each -> each.reply().isError())) {
            tracker.pass(keys);
          }
          next.run();
        });
  }

  /// Runs `next` when no prepared transaction holds the keys. The invalidations of their writes
  /// have then arrived on the same lanes.
  void awaitFinish(List<Bytes> keys, Runnable next) {
    askEach(
        keys,
        lanes.cluster().facts(),
        own -> CrossShardPrefix.of(request(WATCH, own)),
        _ -> next.run());
  }

  /// @param answered may use the replies during the call
  private void askEach(
      List<Bytes> keys,
      ClusterFacts facts,
      Function<List<Bytes>, Request> request,
      Consumer<List<Answer>> answered) {
    Map<Integer, List<Bytes>> byShard = new LinkedHashMap<>();
    for (Bytes key : keys) {
      ShardFacts shard = facts.ofSlot(facts.rules().slotOf(key));
      if (shard != null) {
        byShard.computeIfAbsent(shard.number(), _ -> new ArrayList<>()).add(key);
      }
    }
    List<Answer> answers = new ArrayList<>();
    if (byShard.isEmpty()) {
      answered.accept(answers);
    }
    byShard.forEach((shard, own) -> {
      Lane lane = pending.lane(Objects.requireNonNull(facts.shard(shard)));
      Consumer<WholeReply> collect =
          reply -> {
            answers.add(new Answer(reply, OwnLane.isMisrouted(lane, reply)));
            if (answers.size() == byShard.size()) {
              answered.accept(answers);
              answers.forEach(each -> each.reply().release());
            }
          };
      var _ = pending.ask(lane, request.apply(own), false, collect);
    });
  }

  private static Request request(Bytes command, List<Bytes> keys) {
    List<Bytes> words = new ArrayList<>(List.of(command));
    words.addAll(keys);
    return Request.of(words);
  }
}
