package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The requests whose home is this shard, and their running attempts.
///
/// Threads: the shard's. Bounded by the cluster's clients, each of which has one request at a time.
/// Invariants: an attempt counts as running until it is aborted or [Decisions] has it (T8).
final class Coordinator {
  final ShardOutages outages;
  private final ShardContext context;
  private final Participant participant;
  private final Decisions decisions;
  private final Set<RunningRequest> requests = new LinkedHashSet<>();
  private final Map<AttemptId, HomeAttempt> attempts = new LinkedHashMap<>();

  Coordinator(ShardContext context, Participant participant, Decisions decisions) {
    this.outages = new ShardOutages(context);
    this.context = context;
    this.participant = participant;
    this.decisions = decisions;
  }

  void submit(CrossShardRequest request) {
    RunningRequest running = new RunningRequest(context, this, request);
    requests.add(running);
    running.startAttempt();
  }

  HomeAttempt newAttempt(RunningRequest request) {
    ShardEnvironment home = context.environment;
    AttemptId id = AttemptId.random(home.shard(), home.epoch(), home.random());
    HomeAttempt attempt = new HomeAttempt(context, participant, decisions, request, id);
    attempts.put(id, attempt);
    return attempt;
  }

  void remove(HomeAttempt attempt) {
    attempts.remove(attempt.id());
  }

  void remove(RunningRequest request) {
    requests.remove(request);
  }

  void cancel(CrossShardRequest request) {
    requests.stream()
        .filter(each -> each.runs(request))
        .findAny()
        .ifPresent(RunningRequest::cancel);
  }

  /// Passes on a participant's reply, unless its attempt has ended.
  void deliver(AttemptId id, Consumer<HomeAttempt> reply) {
    HomeAttempt attempt = attempts.get(id);
    if (attempt != null) {
      reply.accept(attempt);
    }
  }

  /// See [HomeAttempt#replied].
  void replied(
      AttemptId id, int shard, boolean isCast, @Nullable LogPosition prepared, Bytes result) {
    outages.replied(shard);
    deliver(id, attempt -> attempt.replied(shard, isCast, prepared, result));
  }

  /// A running attempt gets no answer yet; the participant asks again.
  void inquire(Transport.Connection from, AttemptId id) {
    if (id.home() == context.shard() && !attempts.containsKey(id)) {
      decisions.answer(from, id);
    }
  }

  void unreachable(int shard) {
    List.copyOf(attempts.values()).forEach(attempt -> attempt.unreachable(shard));
  }

  void tick() {
    List.copyOf(attempts.values()).forEach(HomeAttempt::tick);
    List.copyOf(requests).forEach(RunningRequest::tick);
  }

  /// Whether a request would be in doubt if the epoch ended now.
  boolean isDeciding() {
    return requests.stream().anyMatch(RunningRequest::isDecided);
  }

  int running() {
    return requests.size();
  }

  void close() {
    List.copyOf(requests).forEach(RunningRequest::close);
  }
}
