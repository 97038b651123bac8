package io.trivet.cli.ingest;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes as one MULTI ... EXEC, and what became of them.
///
/// Threads: one.
final class Transaction {
  private static final List<Bytes> MULTI = Words.of("MULTI");
  private static final List<Bytes> EXEC = Words.of("EXEC");
  private static final Bytes MSET = Bytes.utf8("MSET");
  private static final int MOST_PAIRS = 512;

  /// A write that the target did not take.
  record Refusal(Write write, String reason) {}

  /// What the target has answered.
  sealed interface Outcome {
    /// It was executed; these failed in it.
    ///
    /// @param replies to the commands that stand for writes
    record Executed(List<Refusal> failed, List<RespValue> replies) implements Outcome {}

    /// It was not, because these cannot be.
    record Refused(List<Refusal> culprits) implements Outcome {}

    /// It was not, and perhaps a smaller one would be.
    record TooMuch(RespValue.Failure error) implements Outcome {}

    /// It may have been executed, or may be later.
    record Unsure(String reason) implements Outcome {}
  }

  private final List<List<Bytes>> commands = new ArrayList<>();

  /// For each command the writes that it stands for; none if it is only a means.
  private final List<List<Write>> causes = new ArrayList<>();

  /// Database 0 is selected before and after.
  ///
  /// @param bookmark the command that moves it; null without one
  Transaction(List<Write> given, @Nullable List<Bytes> bookmark) {
    List<Write> writes = new ArrayList<>(given.size());
    List<Write> others = new ArrayList<>();
    for (Write write : given) {
      (write.isPair() ? writes : others).add(write);
    }
    writes.addAll(others);
    int database = 0;
    for (int from = 0, to; from < writes.size(); from = to) {
      Write first = writes.get(from);
      if (first.database() != database) {
        database = first.database();
        add(Words.of("SELECT", database), List.of());
      }
      to = endOfPairs(writes, from);
      List<Write> joined = writes.subList(from, to);
      add(joined.size() == 1 ? first.words() : mset(joined), joined);
    }
    if (database != 0) {
      add(Words.of("SELECT", 0), List.of());
    }
    if (bookmark != null) {
      add(bookmark, List.of());
    }
  }

  private static int endOfPairs(List<Write> writes, int from) {
    Write first = writes.get(from);
    int to = from + 1;
    while (first.isPair()
        && to < Math.min(writes.size(), from + MOST_PAIRS)
        && writes.get(to).isPair()
        && writes.get(to).database() == first.database()) {
      to++;
    }
    return to;
  }

  private static List<Bytes> mset(List<Write> pairs) {
    List<Bytes> words = new ArrayList<>(1 + 2 * pairs.size());
    words.add(MSET);
    for (Write pair : pairs) {
      words.add(pair.key());
      words.add(pair.words().get(2));
    }
    return words;
  }

  private void add(List<Bytes> command, List<Write> cause) {
    commands.add(command);
    causes.add(cause);
  }

  /// Its commands, with MULTI and EXEC.
  void forEach(Consumer<List<Bytes>> action) {
    action.accept(MULTI);
    commands.forEach(action);
    action.accept(EXEC);
  }

  /// Reads all its replies.
  Outcome receive(RespClient client) throws IOException {
    List<RespValue> queued = new ArrayList<>(commands.size());
    RespValue begun = client.read();
    for (int i = 0; i < commands.size(); i++) {
      queued.add(client.read());
    }
    RespValue executed = client.read();
    if (begun instanceof RespValue.Failure(String message)) {
      throw new TargetException("the target refuses MULTI: " + message);
    }
    if (executed instanceof RespValue.Array(List<RespValue> results)) {
      List<RespValue> replies =
          IntStream.range(0, results.size())
              .filter(i -> !causes.get(i).isEmpty())
              .mapToObj(results::get)
              .toList();
      return new Outcome.Executed(refusals(results), replies);
    }
    for (RespValue reply : queued) {
      if (reply instanceof RespValue.Failure error && Patience.mayPass(error)) {
        return notNow(error);
      }
    }
    List<Refusal> culprits = refusals(queued);
    if (!culprits.isEmpty()) {
      return new Outcome.Refused(culprits);
    }
    if (executed instanceof RespValue.Failure error) {
      return Patience.mayPass(error) ? notNow(error) : new Outcome.TooMuch(error);
    }
    return new Outcome.Unsure("its guard was changed, or its primary");
  }

  private static Outcome notNow(RespValue.Failure error) {
    return error.message().contains("OOM ")
        ? new Outcome.TooMuch(error)
        : new Outcome.Unsure(error.message());
  }

  private List<Refusal> refusals(List<RespValue> replies) throws TargetException {
    List<Refusal> refusals = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      if (replies.get(i) instanceof RespValue.Failure error) {
        String name = commands.get(i).getFirst().toString();
        if (causes.get(i).isEmpty() || error.code().equals("NOPERM")) {
          throw new TargetException("the target refuses " + name + ": " + error.message());
        }
        // The rest would quote the value.
        String reason = error.message().replaceFirst(", with args beginning with.*", "");
        causes.get(i).forEach(write -> refusals.add(new Refusal(write, name + ": " + reason)));
      }
    }
    return refusals;
  }
}
