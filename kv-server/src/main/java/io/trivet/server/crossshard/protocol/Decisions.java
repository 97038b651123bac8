package io.trivet.server.crossshard.protocol;

import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Finished;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Home's decision records: announces them until every writer has finished, then deletes them in
/// batches, and answers inquiries about attempts that no longer run.
///
/// Threads: the shard's. Invariants: a decision is announced only when it is durable (T6, T12), and
/// is kept until all its writers have durably finished (T11).
final class Decisions {

  private static final class Entry {
    final Set<Integer> unfinished;
    final List<LogPosition> finishes = new ArrayList<>();

    /// Null until the decision is known to be durable.
    @Nullable Commit commit;

    long resendAtNs;

    Entry(Decision record) {
      this.unfinished = new TreeSet<>(record.writers());
    }
  }

  private record Inquirer(Transport.Connection connection, AttemptId attempt) {}

  private final ShardContext context;
  private final Map<AttemptId, Entry> entries = new LinkedHashMap<>();
  private final Barrier<Inquirer> aborts;

  Decisions(ShardContext context) {
    this.context = context;
    this.aborts = new Barrier<>(context, (batch, _) -> batch.forEach(this::presumeAbort));
  }

  private void presumeAbort(Inquirer inquirer) {
    boolean mayHaveCommitted = inquirer.attempt.epoch() < context.environment.forcedEpoch();
    inquirer.connection.reply(new Abort(inquirer.attempt, mayHaveCommitted));
  }

  /// Takes over the records of earlier epochs. They are committed (I24) but perhaps not fsynced, so
  /// they are announced only after a new frame is durable. That frame also deletes the records that
  /// a split has copied from the parent.
  void recover(List<Decision> records) {
    if (records.isEmpty()) {
      return;
    }
    List<AttemptId> inherited = new ArrayList<>();
    for (Decision record : records) {
      if (record.attempt().home() == context.shard()) {
        entries.put(record.attempt(), new Entry(record));
      } else {
        inherited.add(record.attempt());
      }
    }
    Map<AttemptId, Entry> own = new LinkedHashMap<>(entries);
    context.append(
        TransactionFrame.deleting(inherited, List.of()),
        position ->
            context.whenDurable(
                position, () -> own.forEach((id, entry) -> send(entry, new Commit(id, position)))));
  }

  /// Tells the writers of a decision that has become durable.
  void announce(Decision record, LogPosition position) {
    Entry entry = new Entry(record);
    entries.put(record.attempt(), entry);
    send(entry, new Commit(record.attempt(), position));
  }

  private void send(Entry entry, Commit commit) {
    entry.commit = commit;
    entry.resendAtNs = context.nowNs() + ShardContext.SILENCE_NS;
    entry.unfinished.forEach(writer -> context.send(writer, commit));
  }

  /// Answers for an attempt that is not running here. Without a decision it is presumed aborted,
  /// once this primary has shown that it has no successor (T8).
  void answer(Transport.Connection from, AttemptId id) {
    Entry entry = entries.get(id);
    if (entry == null) {
      aborts.add(new Inquirer(from, id));
      aborts.flush();
    } else if (entry.commit != null) {
      from.reply(entry.commit);
    }
  }

  void finished(Finished message) {
    for (AttemptId id : message.attempts()) {
      Entry entry = entries.get(id);
      if (entry != null && entry.unfinished.remove(message.position().shard())) {
        entry.finishes.add(message.position());
      }
    }
  }

  void tick() {
    forgetFinished();
    for (Entry entry : entries.values()) {
      if (entry.commit != null && context.isDue(entry.resendAtNs)) {
        send(entry, entry.commit);
      }
    }
    aborts.flush();
  }

  /// The deletion need not be durable: a decision that returns is announced again, to no effect.
  private void forgetFinished() {
    List<AttemptId> forgotten = new ArrayList<>();
    Map<Integer, LogPosition> latest = new TreeMap<>();
    entries.forEach((id, entry) -> {
      if (entry.unfinished.isEmpty()) {
        forgotten.add(id);
        entry.finishes.forEach(finish -> latest.merge(finish.shard(), finish, Decisions::later));
      }
    });
    if (!forgotten.isEmpty()) {
      forgotten.forEach(entries::remove);
      context.append(TransactionFrame.deleting(forgotten, List.copyOf(latest.values())), _ -> {});
    }
  }

  private static LogPosition later(LogPosition a, LogPosition b) {
    boolean isLater = a.epoch() == b.epoch() ? a.sequence() > b.sequence() : a.epoch() > b.epoch();
    return isLater ? a : b;
  }

  int count() {
    return entries.size();
  }

  boolean needsTick() {
    return !entries.isEmpty() || !aborts.isEmpty();
  }
}
