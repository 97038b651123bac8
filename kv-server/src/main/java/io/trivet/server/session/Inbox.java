package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// What transactions of any thread have for one client: keyspace events and invalidations.
///
/// They post under their slot locks, so what concerns one key is here in the order of the log. The
/// client's loop empties it when it is told to, and also before each request: whoever knows that a
/// write is done gets its messages before any reply.
///
/// Threads: any posts; the client's loop delivers.
final class Inbox {

  /// What the objects around a letter take, about.
  private static final int LETTER_BYTES = 128;

  private record Letter(long bytes, Runnable action) {}

  private final ClientLink link;
  private final SessionBuffers buffers;
  private final BooleanSupplier mustWait;

  @GuardedBy("this")
  private List<Letter> letters = List.of();

  @GuardedBy("this")
  private long bytes;

  private volatile boolean hasLetters;

  /// @param mustWait whether a reply has to come first; [#deliver] is called behind it
  Inbox(ClientLink link, SessionBuffers buffers, BooleanSupplier mustWait) {
    this.link = link;
    this.buffers = buffers;
    this.mustWait = mustWait;
  }

  /// Has the client's loop run a letter that holds so many bytes. Never waits: a client whose loop
  /// is too far behind is closed (I36).
  synchronized void post(long letterBytes, Runnable letter) {
    if (!buffers.mayQueue(bytes)) {
      return;
    }
    if (!hasLetters) {
      letters = new ArrayList<>();
      hasLetters = true;
      link.onLoop(this::deliver);
    }
    letters.add(new Letter(LETTER_BYTES + letterBytes, letter));
    bytes += LETTER_BYTES + letterBytes;
  }

  /// Runs the letters that have come.
  void deliver() {
    if (hasLetters) {
      int count = count();
      if (!mustWait.getAsBoolean()) {
        take(count).forEach(letter -> letter.action().run());
      }
    }
  }

  private synchronized int count() {
    return letters.size();
  }

  /// Takes only those that had come before the question: a later one may be for a reply that has
  /// become due since.
  private synchronized List<Letter> take(int count) {
    List<Letter> all = letters;
    if (count < all.size()) {
      letters = new ArrayList<>(all.subList(count, all.size()));
      bytes = letters.stream().mapToLong(Letter::bytes).sum();
      link.onLoop(this::deliver);
      return all.subList(0, count);
    }
    letters = List.of();
    bytes = 0;
    hasLetters = false;
    return all;
  }
}
