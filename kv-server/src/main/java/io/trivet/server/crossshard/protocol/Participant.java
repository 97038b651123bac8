package io.trivet.server.crossshard.protocol;

import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Finished;
import io.trivet.server.crossshard.protocol.TransactionMessage.Refused;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A shard's side of all attempts that use its keys, including its own: admits their requests, and
/// tells their homes which of them are finished.
///
/// Threads: the shard's. Bounded by the cluster's clients, each of which has one request at a time.
final class Participant {
  final LongHolders longHolders = new LongHolders();

  private final ShardContext context;
  private final Map<AttemptId, Participation> attempts = new LinkedHashMap<>();
  private final Barrier<AttemptId> finished;
  private boolean isDraining;

  Participant(ShardContext context) {
    this.context = context;
    this.finished = new Barrier<>(context, this::sendFinished);
  }

  /// Reserves a record's claims again, and asks its home for the outcome (T7).
  ///
  /// @param position of its progress record, which makes it finish without asking; 0 if it has none
  void recover(Prepare record, long position) {
    add(record.attempt(), context.environment.branches().restore(record)).resume(record, position);
  }

  void execute(Transport.Connection from, Execute request) {
    AttemptId id = request.attempt();
    Participation known = attempts.get(id);
    Refusal refusal = refusal(request, known);
    if (refusal != null) {
      from.reply(new Refused(id, refusal));
    } else if (known != null) {
      known.execute(from, request);
    } else {
      add(id, context.environment.branches().open(id)).execute(from, request);
    }
  }

  /// A later request must find the branch that the first one opened, which ties it to the granting
  /// epoch (T5).
  private @Nullable Refusal refusal(Execute request, @Nullable Participation known) {
    boolean isAdmitted =
        request.isFirst() ? known == null && !isDraining : known != null && known.isHolding();
    if (!isAdmitted || !ownsAll(request)) {
      return new Refusal.Unavailable(context.shard());
    }
    for (Watch watch : request.watches()) {
      if (watch.epoch() == 0) {
        return new Outcome.WatchFailed();
      }
    }
    return null;
  }

  /// The ranges must be equal, or claims on all shards could miss the slots of a split (E11).
  private boolean ownsAll(Execute request) {
    PlacementRules rules = context.environment.branches().rules();
    if (request.rulesId() != rules.id() && request.rulesId() != PlacementRules.ANY_ID) {
      return false;
    }
    for (Claim claim : request.step().claims()) {
      if (claim instanceof Claim.Key key && !request.slots().contains(rules.slotOf(key.key()))) {
        return false;
      }
    }
    return request.slots().equals(context.environment.slots());
  }

  private Participation add(AttemptId id, LocalBranch branch) {
    Participation added = new Participation(context, this, id, branch);
    attempts.put(id, added);
    return added;
  }

  void remove(AttemptId id) {
    attempts.remove(id);
  }

  void heartbeat(Transport.Connection from, AttemptId id) {
    Participation known = attempts.get(id);
    if (known != null) {
      known.heartbeat(from);
    }
  }

  /// Without a record, the attempt was finished earlier or this primary is deposed (T9, T11).
  void commit(Commit message) {
    Participation known = attempts.get(message.attempt());
    if (known != null) {
      known.commit(message.decision());
    } else {
      acknowledge(message.attempt());
    }
  }

  /// Tells home, with the next batch, that the attempt is finished.
  void acknowledge(AttemptId id) {
    finished.add(id);
  }

  private void sendFinished(List<AttemptId> ids, LogPosition position) {
    Map<Integer, List<AttemptId>> byHome = new TreeMap<>();
    ids.forEach(id -> byHome.computeIfAbsent(id.home(), _ -> new ArrayList<>()).add(id));
    byHome.forEach((home, batch) -> context.send(home, new Finished(position, batch)));
  }

  void abort(Abort message) {
    Participation known = attempts.get(message.attempt());
    if (known != null) {
      if (message.mayHaveCommitted()) {
        known.warnOfLostDecision();
      }
      known.abort();
    }
  }

  void resolve(AttemptId id, boolean commits, Runnable durable) {
    Participation known = attempts.get(id);
    if (known != null) {
      known.resolve(commits, durable);
    }
  }

  /// This shard's part in a running attempt that it coordinates.
  Participation own(AttemptId id) {
    return Objects.requireNonNull(attempts.get(id), "home's branch");
  }

  void disconnected(Transport.Connection closed) {
    List.copyOf(attempts.values()).forEach(each -> each.disconnected(closed));
  }

  void tick() {
    longHolders.update(attempts.values());
    List.copyOf(attempts.values()).forEach(Participation::tick);
    finished.flush();
  }

  void drain(boolean draining) {
    isDraining = draining;
  }

  /// Whether it has no reservation and no prepare record.
  boolean isEmpty() {
    return attempts.isEmpty();
  }

  boolean needsTick() {
    return !attempts.isEmpty() || !finished.isEmpty();
  }

  List<Participation> prepared() {
    return attempts.values().stream().filter(Participation::hasRecord).toList();
  }

  void close() {
    List.copyOf(attempts.values()).forEach(Participation::end);
  }
}
