package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.view.SlowCommands;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The newest entries of one log of COMMANDLOG. An entry has at most 32 arguments of 128 bytes
/// each, and says how much more there was.
///
/// Threads: any; one lock, taken only for commands that are logged.
public final class CommandLog implements SlowCommands {
  private static final int MAX_WORDS = 32;
  private static final int MAX_WORD_BYTES = 128;

  @GuardedBy("this")
  private final ArrayDeque<SlowCommand> entries = new ArrayDeque<>();

  @GuardedBy("this")
  private long nextId;

  @GuardedBy("this")
  private long maxEntries;

  /// Keeps up to `maxEntries` commands.
  public CommandLog(long maxEntries) {
    this.maxEntries = maxEntries;
  }

  /// Changes how many are kept.
  public synchronized void maxEntries(long entriesKept) {
    maxEntries = entriesKept;
    trim();
  }

  /// Adds a command, without its secrets. What another node relays is logged there.
  ///
  /// @param amount see [SlowCommand]
  public void add(CommandSpec spec, Session session, Request request, long amount, long nowUs) {
    if (session.isNodeRelay()) {
      return;
    }
    List<Bytes> words = words(spec, request);
    synchronized (this) {
      entries.addFirst(
          new SlowCommand(
              nextId++, nowUs, amount, words, session.address(), session.traits().name()));
      trim();
    }
  }

  @Override
  public synchronized List<SlowCommand> newest(long count) {
    return entries.stream().limit(count).toList();
  }

  @Override
  public synchronized int count() {
    return entries.size();
  }

  @Override
  public synchronized void reset() {
    entries.clear();
  }

  @GuardedBy("this")
  private void trim() {
    while (entries.size() > maxEntries) {
      entries.removeLast();
    }
  }

  private static List<Bytes> words(CommandSpec spec, Request request) {
    int count = request.count();
    int shown = count > MAX_WORDS ? MAX_WORDS - 1 : count;
    List<Bytes> words = new ArrayList<>(shown + 1);
    for (int i = 0; i < shown; i++) {
      Bytes beginning = spec.shown(request, i, MAX_WORD_BYTES);
      boolean isWhole = beginning.length() < MAX_WORD_BYTES;
      words.add(isWhole ? beginning : shortened(beginning, request.length(i)));
    }
    if (shown < count) {
      words.add(moreArguments(count - shown));
    }
    return words;
  }

  /// What stands for words that are left out.
  static Bytes moreArguments(int count) {
    return Bytes.utf8("... (" + count + " more arguments)");
  }

  /// The beginning of a word, and how much of it is left out.
  ///
  /// @param length of the word that begins so
  static Bytes shortened(Bytes beginning, int length) {
    int left = length - beginning.length();
    if (left <= 0) {
      return beginning;
    }
    byte[] note = Bytes.utf8("... (" + left + " more bytes)").array();
    byte[] shown = Arrays.copyOf(beginning.array(), beginning.length() + note.length);
    System.arraycopy(note, 0, shown, beginning.length(), note.length);
    return Bytes.of(shown);
  }
}
