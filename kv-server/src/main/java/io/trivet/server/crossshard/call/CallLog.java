package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.script.ReplyHints;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Batches the commands of a script across shards by predicting their replies (ADR 0098).
///
/// A command with a predicted reply is deferred, and is sent with the next one that has none. If a
/// prediction was wrong, the script runs again from the start, in a new *pass* that gets the real
/// replies from this log. A pass that calls other commands than the logged ones has diverged, and
/// the attempt must restart.
///
/// Threads: the script's. Invariants: in the pass whose result counts, the script has called
/// exactly the commands that were executed, apart from unused reads of the [ReadPrefetch], and has
/// received their real replies.
final class CallLog {
  /// A longer script stops predicting, so that its commands and replies need not be kept.
  private static final long MOST_BYTES = 4 << 20;

  private static final int ENTRY_BYTES = 256;

  /// Calls and polls after which predictions are verified, since a wrong one can make the script
  /// loop forever. The number doubles with each pass, which keeps the total time linear.
  private static final int FIRST_UNVERIFIED = 256;

  /// Executes batches.
  interface Shards {
    /// Returns one reply per command.
    ///
    /// @param isLast whether no batch follows
    List<Reply> execute(List<Command> commands, boolean isLast);
  }

  /// Ends the script past every `pcall`. It must run again, after [#beginPass].
  static final class ReplayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ReplayException() {
      super("a prediction was wrong", null, false, false);
    }
  }

  /// Ends the script past every `pcall`. The attempt must restart without predictions.
  static final class DivergedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// False if a wrong prediction is to blame.
    final boolean mayRecur;

    DivergedException(boolean mayRecur) {
      super("the script has diverged from its log", null, false, false);
      this.mayRecur = mayRecur;
    }
  }

  private static final class Entry {
    private final Command command;

    /// Null for a command that uses no data.
    private final ReplyHints.@Nullable Site site;

    private final @Nullable Reply predicted;

    /// Null while the command is deferred.
    private @Nullable Reply reply;

    Entry(Command command, ReplyHints.@Nullable Site site, @Nullable Reply predicted) {
      this.command = command;
      this.site = site;
      this.predicted = predicted;
    }

    boolean wasMispredicted() {
      return predicted != null && !predicted.equals(reply);
    }
  }

  private final Shards shards;
  private final ReplyPredictor predictor;
  private final ReadPrefetch prefetch;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Entry> deferred = new ArrayList<>();
  private boolean isPredicting;
  private volatile boolean hasPredicted;
  private boolean hasSentLast;
  private long bytes;
  private long prefetchedBytes;
  private long mostUnverified = FIRST_UNVERIFIED / 2;

  // Of the present pass:
  private int position;
  private long unverified;
  private boolean isMisled;

  /// @param mayPredict false for a script that cannot be run twice unnoticed
  CallLog(Shards shards, ReplyPredictor predictor, boolean mayPredict) {
    this.shards = shards;
    this.predictor = predictor;
    this.prefetch = new ReadPrefetch(predictor.hints());
    this.isPredicting = mayPredict;
  }

  /// The script is about to start.
  void beginPass() {
    position = 0;
    unverified = 0;
    isMisled = false;
    mostUnverified *= 2;
  }

  /// False once the present pass is certain to be the last.
  boolean isPredicting() {
    return isPredicting;
  }

  /// The heap that the logged commands and replies take.
  long bytes() {
    return bytes + prefetchedBytes;
  }

  /// Whether the script has been given any predicted reply; from any thread.
  boolean hasPredicted() {
    return hasPredicted;
  }

  /// The reply, real or predicted, to a command that uses the keyspace.
  Reply call(Command command, ReplyHints.Site site) {
    if (position < entries.size()) {
      return replay(command);
    }
    beforeNewCall();
    if (!isPredicting) {
      Reply reply = shards.execute(List.of(command), false).getFirst();
      predictor.record(command, site, reply);
      return reply;
    }
    if (prefetch.isRunningAhead()) {
      return guess(command, site);
    }
    Reply prefetched = prefetch.take(command);
    if (prefetched != null) {
      answer(add(new Entry(command, site, null)), prefetched);
      return prefetched;
    }
    Reply predicted = predictor.predict(command, site);
    if (predicted == null && prefetch.begin(command, site)) {
      hasPredicted = true;
      return guess(command, site);
    }
    Entry entry = add(new Entry(command, site, predicted));
    deferred.add(entry);
    if (entry.predicted != null) {
      hasPredicted = true;
      unverified = Math.max(unverified, 1);
      return entry.predicted;
    }
    send(false);
    return Objects.requireNonNull(entry.reply);
  }

  private Reply guess(Command command, ReplyHints.Site site) {
    Reply guess = prefetch.guess(command, site);
    if (guess == null) {
      throw prefetchAndReplay();
    }
    return guess;
  }

  /// The reads follow the deferred commands, which the script has called before them.
  private ReplayException prefetchAndReplay() {
    List<Command> commands = new ArrayList<>(deferredCommands());
    int firstRead = commands.size();
    commands.addAll(prefetch.wanted());
    List<Reply> replies = shards.execute(commands, false);
    received(replies.subList(0, firstRead));
    prefetch.fetched(replies.subList(firstRead, replies.size()));
    prefetchedBytes = 0;
    for (int i = firstRead; i < replies.size(); i++) {
      prefetchedBytes +=
          ENTRY_BYTES + commands.get(i).request().wordBytes() + ReplySize.bytes(replies.get(i));
    }
    return new ReplayException();
  }

  /// The reply to any other command, such as PUBLISH or TIME, which only its first pass executes.
  Reply callOnce(Command command, Supplier<Reply> execution) {
    if (position < entries.size()) {
      return replay(command);
    }
    beforeNewCall();
    if (prefetch.isRunningAhead()) {
      throw prefetchAndReplay();
    }
    Reply reply = execution.get();
    if (isPredicting) {
      answer(add(new Entry(command, null, null)), reply);
    }
    return reply;
  }

  private Reply replay(Command command) {
    Entry entry = entries.get(position);
    if (!isSame(entry.command, command)) {
      throw diverged();
    }
    position++;
    return Objects.requireNonNull(entry.reply);
  }

  private static boolean isSame(Command one, Command other) {
    return one.database() == other.database()
        && words(one.request()).equals(words(other.request()));
  }

  private static List<?> words(Request request) {
    return request.words(0, request.count());
  }

  private void beforeNewCall() {
    if (hasSentLast) {
      throw diverged();
    }
    poll();
  }

  private Entry add(Entry entry) {
    entries.add(entry);
    position++;
    bytes += ENTRY_BYTES + entry.command.request().wordBytes();
    return entry;
  }

  private void answer(Entry entry, Reply reply) {
    entry.reply = reply;
    bytes += ReplySize.bytes(reply);
  }

  /// The script has used some time. Verifies the predictions if they have been open for too long.
  void poll() {
    if (prefetch.isRunningAhead()) {
      if (!prefetch.step()) {
        throw prefetchAndReplay();
      }
    } else if (bytes > MOST_BYTES && position == entries.size()) {
      stopPredicting();
    } else if (unverified > 0 && ++unverified > mostUnverified) {
      verify(false);
    }
  }

  /// Makes the present pass the last, once the log has been replayed.
  void stopPredicting() {
    if (position == entries.size()) {
      verify(false);
      isPredicting = false;
      entries.clear();
      position = 0;
      bytes = 0;
      prefetch.clear();
      prefetchedBytes = 0;
    }
  }

  /// The script has returned. Its result counts unless this throws.
  void endPass() {
    if (position < entries.size()) {
      throw diverged();
    }
    verify(true);
  }

  private void verify(boolean isLast) {
    if (prefetch.isRunningAhead()) {
      throw prefetchAndReplay();
    }
    send(isLast);
    if (isMisled) {
      throw new ReplayException();
    }
    unverified = 0;
  }

  private void send(boolean isLast) {
    if (deferred.isEmpty()) {
      return;
    }
    hasSentLast = isLast;
    received(shards.execute(deferredCommands(), isLast));
  }

  private List<Command> deferredCommands() {
    return deferred.stream().map(entry -> entry.command).toList();
  }

  /// Takes the replies to the last batch. If [Shards#execute] has ended the pass instead of
  /// returning them, the script must then run again, unless it [#isComplete].
  void received(List<Reply> replies) {
    for (int i = 0; i < replies.size(); i++) {
      Entry entry = deferred.get(i);
      answer(entry, replies.get(i));
      ReplyHints.Site site = Objects.requireNonNull(entry.site);
      predictor.record(entry.command, site, replies.get(i));
      prefetch.record(site, replies.get(i));
      isMisled |= entry.wasMispredicted();
    }
    deferred.clear();
  }

  /// Whether the script has returned, and the last batch has confirmed its predictions.
  boolean isComplete() {
    return hasSentLast && !isMisled;
  }

  /// Scripts mostly use a reply at once, so the last wrong prediction is taken for the cause. If it
  /// was not, a later run diverges again and excludes the one before.
  private DivergedException diverged() {
    Entry cause =
        entries.subList(0, position).reversed().stream()
            .filter(Entry::wasMispredicted)
            .findFirst()
            .or(() -> entries.stream().filter(Entry::wasMispredicted).findFirst())
            .orElse(null);
    if (cause != null) {
      predictor.exclude(Objects.requireNonNull(cause.site), cause.reply instanceof Reply.Failure);
    }
    return new DivergedException(cause == null);
  }
}
