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

/// The connection to one shard, and the writes on their way there.
///
/// Invariants: at most one transaction is unanswered, so none overtakes one that was refused. With
/// a bookmark, a transaction is sent only on a connection that watches it and has read it since.
///
/// Threads: one.
final class Lane implements Closeable {
  /*
   * After any doubt the lane connects anew, watches the bookmark, reads it, and sends what lies
   * behind it. The old transaction may still be under way: then whichever of the two is executed
   * first changes the bookmark, and the WATCH of the other one fails.
   */

  /// What a word takes beside its bytes, in a transaction that waits for EXEC.
  private static final int WORD_BYTES = 32;

  private final Shards shards;
  private final int shard;
  private final Bytes bookmarkKey;
  private final Listener listener;
  private final Patience patience;
  private final CommandEncoder ahead = new CommandEncoder();

  private @Nullable Bookmark bookmark;
  private @Nullable RespClient client;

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
    this.bookmarkKey = bookmark == null ? Bytes.EMPTY : bookmark.key(shards, shard);
    this.listener = listener;
    this.patience = new Patience(patienceMs, listener);
  }

  Bytes bookmarkKey() {
    return bookmarkKey;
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
    Mark found = Objects.requireNonNull(bookmark).mark(ask(0, Words.of("GET", bookmarkKey)));
    done = found == null ? Mark.START : found;
    return found != null;
  }

  /// Sets the bookmark to the start, whatever it said.
  void restart() throws IOException {
    Bytes start = Objects.requireNonNull(bookmark).text(Mark.START);
    done = Mark.START;
    TargetWriter.expectSuccess(ask(0, Words.of("SET", bookmarkKey, start)));
    close(); // its WATCH has seen that
    done = Mark.START;
  }

  /// From now on the lane has none.
  void removeBookmark() throws IOException {
    settle();
    if (bookmark != null) {
      bookmark = null;
      TargetWriter.expectSuccess(ask(0, Words.of("DEL", bookmarkKey)));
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
    RespClient open = client;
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
    if (open != null && open == client && (sent.isEmpty() || !has(sent.getFirst().position()))) {
      try {
        open.flush(ahead);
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
        RespClient open = connected();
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
        outcome = unanswered.receive(open);
        unanswered = null;
        if (outcome instanceof Transaction.Outcome.Executed) {
          done = upTo;
        }
        readBookmarkAfter(open);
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
      case Transaction.Outcome.Executed(var failed) -> {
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
        writes, bookmark == null ? null : Words.of("SET", bookmarkKey, bookmark.text(upTo)));
  }

  private Transaction begin(RespClient open, Transaction transaction) throws IOException {
    CommandEncoder encoded = new CommandEncoder();
    encode(open, transaction, encoded);
    open.flush(encoded);
    return transaction;
  }

  private void encode(RespClient open, Transaction transaction, CommandEncoder target) {
    target.clear();
    transaction.forEach(command -> open.encode(command, target));
    watchBookmark(command -> open.encode(command, target));
  }

  private RespClient connected() throws IOException {
    RespClient open = client;
    if (open == null) {
      open = shards.connect(shard);
      client = open;
      watchBookmark(open::send);
      open.flush();
      readBookmark(open);
    }
    return open;
  }

  private void watchBookmark(Consumer<List<Bytes>> commands) {
    if (bookmark != null) {
      commands.accept(Words.of("WATCH", bookmarkKey));
      commands.accept(Words.of("GET", bookmarkKey));
    }
  }

  /// What became of the transaction before is known, and must not be forgotten for this.
  private void readBookmarkAfter(RespClient open) throws IOException {
    try {
      readBookmark(open);
    } catch (TargetException e) {
      throw e;
    } catch (IOException _) {
      close();
    }
  }

  private void readBookmark(RespClient open) throws IOException {
    if (bookmark == null) {
      return;
    }
    List<RespValue> replies = List.of(open.read(), open.read());
    for (RespValue reply : replies) {
      if (reply instanceof RespValue.Failure error) {
        throw Patience.mayPass(error)
            ? new IOException(error.message())
            : new TargetException("the target refuses to watch the bookmark: " + error.message());
      }
    }
    Mark found = bookmark.mark(replies.getLast());
    if (found == null ? done.position() > 0 : found.position() < done.position()) {
      throw new TargetException(
          found == null
              ? "the key %s is gone from the target: it was flushed or evicted"
                  .formatted(bookmarkKey)
              : "the target has lost writes that it had acknowledged");
    }
    done = found == null ? done : found;
  }

  RespValue ask(int database, List<Bytes> command) throws IOException {
    return askAll(database, List.of(command)).getFirst();
  }

  /// The replies to commands that do no harm if they are executed again, after all that was sent.
  List<RespValue> askAll(int database, List<List<Bytes>> commands) throws IOException {
    settle();
    while (true) {
      try {
        List<RespValue> replies = attempt(database, commands);
        patience.reset();
        return replies;
      } catch (IOException e) {
        recover(e);
      }
    }
  }

  /// The same once only.
  ///
  /// @throws IOException if they are worth another attempt, unless it is a [TargetException]
  List<RespValue> attempt(int database, List<List<Bytes>> commands) throws IOException {
    RespClient open = connected();
    List<List<Bytes>> all = new ArrayList<>(commands);
    if (database != 0) {
      all.addFirst(Words.of("SELECT", database));
      all.addLast(Words.of("SELECT", 0));
    }
    all.forEach(open::send);
    open.flush();
    List<RespValue> replies = new ArrayList<>(all.size());
    for (int i = 0; i < all.size(); i++) {
      RespValue reply = open.read();
      if (reply instanceof RespValue.Failure error && Patience.mayPass(error)) {
        throw new IOException(error.message());
      }
      if (reply instanceof RespValue.Failure error && error.code().equals("NOPERM")) {
        throw new TargetException("the target refuses: " + error.message());
      }
      replies.add(reply);
    }
    return database == 0 ? replies : replies.subList(1, replies.size() - 1);
  }

  /// An [#attempt] has failed, and will be repeated.
  void recover(IOException failure) throws IOException {
    if (failure instanceof TargetException) {
      throw failure;
    }
    close();
    patience.await(String.valueOf(failure.getMessage()));
  }

  @Override
  public void close() throws IOException {
    unanswered = null;
    RespClient open = client;
    client = null;
    if (open != null) {
      open.close();
    }
  }
}
