package io.trivet.cli.ingest;

import io.trivet.cli.resp.CommandEncoder;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The writes on their way to one shard.
///
/// Invariants: at most one transaction is unanswered, so none overtakes one that was refused. A
/// transaction is sent only on a connection that watches the guard and has read it since.
///
/// Threads: one.
final class Lane implements Closeable {
  /*
   * After any doubt the lane connects anew, watches the bookmark, reads it, and sends what lies
   * behind it. The old transaction may still be under way: then whichever of the two is executed
   * first changes the bookmark, and the WATCH of the other one fails.
   *
   * So the bookmark is the guard. A lane without one needs a guard too: what does no harm twice
   * still does if it comes late, from a node that hung. That is a key which is never there, but
   * comes and goes after a doubt.
   */

  /// What a word takes beside its bytes, in a transaction that waits for EXEC.
  private static final int WORD_BYTES = 32;

  private final Shards shards;
  private final int shard;
  private final Bytes guard;
  private final Listener listener;
  private final Patience patience;
  private final Connection connection;
  private final CommandEncoder ahead = new CommandEncoder();

  private @Nullable Bookmark bookmark;

  /// The client that was last given the WATCH.
  private @Nullable RespClient watcher;

  /// The last transaction may have been executed, or may be later.
  private boolean isInDoubt;

  /// What the bookmark is known to say.
  private Mark done = Mark.START;

  private List<Write> gathered = new ArrayList<>();
  private long gatheredBytes;

  /// Sent, and not known to be executed; `sentUpTo` is null if nothing is.
  private List<Write> sent = List.of();

  private @Nullable Mark sentUpTo;
  private @Nullable Transaction unanswered;

  Lane(Shards shards, int shard, @Nullable Bookmark bookmark, long patienceMs, Listener listener) {
    this.shards = shards;
    this.shard = shard;
    this.bookmark = bookmark;
    this.guard = bookmark == null ? Bookmark.standIn(shards, shard) : bookmark.key(shards, shard);
    this.listener = listener;
    this.patience = new Patience(patienceMs, listener);
    this.connection = new Connection(shards, shard, patience);
  }

  Bytes bookmarkKey() {
    return guard;
  }

  /// The key that marks a key of this shard as incomplete.
  Bytes markerOf(Bytes key) {
    return Bookmark.marker(shards, shard, key);
  }

  Mark done() {
    return done;
  }

  /// Whether an earlier run has written what ends at a position.
  boolean has(long position) {
    return bookmark != null && position <= done.position();
  }

  /// Reads the bookmark, and goes on from there; false if the shard has none of this source.
  boolean resume() throws IOException {
    Mark found = Objects.requireNonNull(bookmark).mark(ask(0, Words.of("GET", guard)));
    done = found == null ? Mark.START : found;
    return found != null;
  }

  /// Sets the bookmark to the start, whatever it said.
  void restart() throws IOException {
    connection.patiently(() -> {
      done = Mark.START;
      return switch (attempt(List.of(), Mark.START)) {
        case Transaction.Outcome.TooMuch(var error) -> throw new IOException(error.message());
        case Transaction.Outcome.Unsure(String reason) -> throw new IOException(reason);
        case Transaction.Outcome executed -> executed;
      };
    });
  }

  /// What a lane without a bookmark has left in doubt, also in an earlier run, is not executed
  /// after this.
  void fence() throws IOException {
    settle();
    close();
    isInDoubt = true;
    connection.patiently(this::watching);
  }

  /// From now on the lane has none.
  void removeBookmark() throws IOException {
    settle();
    if (bookmark != null) {
      bookmark = null;
      TargetWriter.expectSuccess(ask(0, Words.of("DEL", guard)));
    }
  }

  long mostRequestBytes() {
    return shards.mostRequestBytes();
  }

  void add(Write write) {
    if (!has(write.position())) {
      gathered.add(write);
      for (Bytes word : write.words()) {
        gatheredBytes += WORD_BYTES + word.length();
      }
    }
  }

  long gatheredBytes() {
    return gatheredBytes;
  }

  /// Sends what was added, as soon as what was sent before is executed.
  void send(Mark upTo) throws IOException {
    Transaction next = transaction(gathered, upTo);
    RespClient open = watcher;
    if (open != null) {
      encode(open, next, ahead); // while the target works
    }
    settle();
    if (gathered.isEmpty() && (bookmark == null || has(upTo.position()))) {
      return;
    }
    sent = gathered;
    sentUpTo = upTo;
    gathered = new ArrayList<>(sent.size());
    gatheredBytes = 0;
    if (open != null
        && connection.is(open)
        && (sent.isEmpty() || !has(sent.getFirst().position()))) {
      try {
        flush(open, ahead);
        unanswered = next;
      } catch (IOException _) {
        close(); // settle() sees to it
      }
    }
  }

  /// Returns when all that was added is executed. The bookmark goes to the last of it: in the
  /// middle of a transaction of the source that is the only place known to lie between commands.
  void catchUp() throws IOException {
    if (!gathered.isEmpty()) {
      send(new Mark(gathered.getLast().position(), gathered.getLast().database()));
    }
    settle();
  }

  /// Returns when all that was sent is executed, or rejected.
  void settle() throws IOException {
    int most = Integer.MAX_VALUE;
    while (sentUpTo != null) {
      Transaction.Outcome outcome;
      int count = sent.size();
      Mark upTo = sentUpTo;
      try {
        RespClient open = watching();
        if (unanswered == null) {
          sent = sent.stream().filter(write -> !has(write.position())).toList();
          if (has(upTo.position())) {
            sentUpTo = null;
            return;
          }
          count = boundary(most);
          Write last = count < sent.size() ? sent.get(count - 1) : null;
          upTo = last == null ? upTo : new Mark(last.position(), last.database());
          unanswered = begin(open, transaction(sent.subList(0, count), upTo));
        }
        outcome = receive(open, unanswered, upTo);
      } catch (TargetException e) {
        throw e;
      } catch (IOException e) {
        outcome = new Transaction.Outcome.Unsure(String.valueOf(e.getMessage()));
      }
      most = conclude(outcome, count, most);
    }
  }

  /// Acts on the outcome of the first `count` writes; returns how many to send at a time.
  private int conclude(Transaction.Outcome outcome, int count, int most) throws IOException {
    switch (outcome) {
      case Transaction.Outcome.Executed(var failed, _) -> {
        patience.reset();
        sentUpTo = count == sent.size() ? null : sentUpTo;
        sent = sent.subList(count, sent.size());
        tell(failed);
      }
      case Transaction.Outcome.Refused(var culprits) -> drop(culprits);
      case Transaction.Outcome.TooMuch(RespValue.Failure error) -> {
        if (boundary(count / 2) < count) {
          return count / 2;
        }
        if (Patience.mayPass(error) || count == 0) {
          patience.await(error.message());
          return Integer.MAX_VALUE;
        }
        drop(
            sent.subList(0, count).stream()
                .map(write -> new Transaction.Refusal(write, error.message()))
                .toList());
      }
      case Transaction.Outcome.Unsure(String reason) -> {
        close();
        patience.await(reason);
      }
    }
    return most;
  }

  /// About so many of the first writes, and at least one: those of one position stay together.
  private int boundary(int wanted) {
    int count = Math.min(sent.size(), Math.max(1, wanted));
    while (bookmark != null
        && count < sent.size()
        && sent.get(count).position() == sent.get(count - 1).position()) {
      count++;
    }
    return count;
  }

  private void drop(List<Transaction.Refusal> culprits) throws IOException {
    Set<Write> dropped = new HashSet<>();
    culprits.forEach(culprit -> dropped.add(culprit.write()));
    sent = sent.stream().filter(write -> !dropped.contains(write)).toList();
    tell(culprits);
  }

  private void tell(List<Transaction.Refusal> refusals) throws IOException {
    for (Transaction.Refusal refusal : refusals) {
      listener.rejected(refusal.write().database(), refusal.write().key(), refusal.reason());
    }
  }

  private Transaction transaction(List<Write> writes, Mark upTo) {
    return new Transaction(
        writes, bookmark == null ? null : Words.of("SET", guard, bookmark.text(upTo)));
  }

  private Transaction begin(RespClient open, Transaction transaction) throws IOException {
    CommandEncoder encoded = new CommandEncoder();
    encode(open, transaction, encoded);
    flush(open, encoded);
    return transaction;
  }

  private void encode(RespClient open, Transaction transaction, CommandEncoder target) {
    target.clear();
    transaction.forEach(command -> open.encode(command, target));
    watchGuard(command -> open.encode(command, target));
  }

  private void flush(RespClient open, CommandEncoder transaction) throws IOException {
    isInDoubt = true;
    open.flush(transaction);
  }

  private Transaction.Outcome receive(RespClient open, Transaction transaction, Mark upTo)
      throws IOException {
    unanswered = null;
    Transaction.Outcome outcome = transaction.receive(open);
    isInDoubt = outcome instanceof Transaction.Outcome.Unsure;
    if (outcome instanceof Transaction.Outcome.Executed) {
      done = upTo;
    }
    try {
      readGuard(open);
    } catch (TargetException e) {
      throw e;
    } catch (IOException _) {
      close(); // what became of the transaction is known, and must not be forgotten for this
    }
    return outcome;
  }

  private RespClient watching() throws IOException {
    RespClient open = connection.open();
    if (open != watcher) {
      if (isInDoubt && bookmark == null) {
        touchGuard();
      }
      watchGuard(open::send);
      open.flush();
      readGuard(open);
      watcher = open;
    }
    return open;
  }

  private void touchGuard() throws IOException {
    List<List<Bytes>> touch =
        List.of(
            Words.of("MULTI"), Words.of("SET", guard, 1), Words.of("DEL", guard), Words.of("EXEC"));
    if (connection.exchange(0, touch).getLast() instanceof RespValue.Failure(String message)) {
      throw new TargetException("the target refuses to write " + guard + ": " + message);
    }
    isInDoubt = false;
  }

  private void watchGuard(Consumer<List<Bytes>> commands) {
    commands.accept(Words.of("WATCH", guard));
    commands.accept(Words.of("GET", guard));
  }

  private void readGuard(RespClient open) throws IOException {
    List<RespValue> replies = List.of(open.read(), open.read());
    for (RespValue reply : replies) {
      if (reply instanceof RespValue.Failure error) {
        throw Patience.mayPass(error)
            ? new IOException(error.message())
            : new TargetException("the target refuses to watch " + guard + ": " + error.message());
      }
    }
    if (bookmark == null) {
      return;
    }
    Mark found = bookmark.mark(replies.getLast());
    if (found == null ? done.position() > 0 : found.position() < done.position()) {
      throw new TargetException(
          found == null
              ? "the key %s is gone from the target: it was flushed or evicted".formatted(guard)
              : "the target has lost writes that it had acknowledged");
    }
    done = found == null ? done : found;
  }

  RespValue ask(int database, List<Bytes> command) throws IOException {
    return askAll(database, List.of(command)).getFirst();
  }

  /// The replies to commands that do no harm if they are executed again, or late, after all that
  /// was sent.
  List<RespValue> askAll(int database, List<List<Bytes>> commands) throws IOException {
    return patiently(() -> connection.exchange(database, commands));
  }

  /// See [Connection#order].
  RespValue order(int database, List<Bytes> command) throws IOException {
    return patiently(() -> connection.order(database, command));
  }

  /// [Connection#patiently], after all that was sent.
  <T> T patiently(Connection.Attempt<T> attempt) throws IOException {
    settle();
    return connection.patiently(attempt);
  }

  /// [#has] by the target's bookmark, for use within [#patiently].
  boolean hasNow(long position) throws IOException {
    var _ = watching();
    return has(position);
  }

  /// The value of a key, for use within [#patiently]. If an earlier transaction changes it later,
  /// the next [#attempt] is not executed.
  RespValue read(int database, Bytes key) throws IOException {
    var _ = watching();
    return connection.exchange(database, List.of(Words.of("GET", key))).getFirst();
  }

  /// Sends writes once, within [#patiently], and leaves the bookmark where it is.
  Transaction.Outcome attempt(List<Write> writes) throws IOException {
    return attempt(writes, done);
  }

  private Transaction.Outcome attempt(List<Write> writes, Mark upTo) throws IOException {
    RespClient open = watching();
    return receive(open, begin(open, transaction(writes, upTo)), upTo);
  }

  @Override
  public void close() throws IOException {
    unanswered = null;
    connection.close();
  }
}
