package io.trivet.storage.repository;

import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Puts the parts of a history together.
///
/// Parts overlap where a primary took over, or tried again. Those must hold the same bytes: if they
/// do not, two logs have both gone on from the history, and nothing is given from where they part.
///
/// Threads: one.
final class HistoryReader implements PieceStream.Source {
  private final History history;
  private final List<LogPart> parts;
  private final FetchWindow<LogPart> window;
  private final long end;
  private int first;
  private long position;

  /// @param parts in the order of their beginnings
  HistoryReader(LogArchive archive, History history, List<LogPart> parts, long from, long end) {
    this.history = history;
    this.parts = parts.stream().filter(part -> part.to() > from && part.from() < end).toList();
    this.window =
        new FetchWindow<>(
            this.parts, part -> part.to() - part.from(), part -> archive.get(history, part));
    this.position = from;
    this.end = end;
  }

  @Override
  public @Nullable ByteBuffer next() throws IOException {
    if (position >= end) {
      return null;
    }
    while (first < parts.size() && parts.get(first).to() <= position) {
      first++;
    }
    if (first == parts.size() || !parts.get(first).holds(position)) {
      throw new RepositoryException(
          "timeline %s has a gap: the WAL after sequence %d is missing", history.id(), position);
    }
    LogPart part = parts.get(first);
    byte[] bytes = window.advanceTo(first);
    long to = Math.min(part.to(), end);
    for (int i = first + 1; i < parts.size() && parts.get(i).from() < to; i++) {
      to = sameUpTo(part, bytes, i, to);
    }
    ByteBuffer piece =
        ByteBuffer.wrap(bytes, (int) (position - part.from()), (int) (to - position));
    position = to;
    return piece;
  }

  /// Where, from the position on and at most at `limit`, another part begins to differ.
  private long sameUpTo(LogPart part, byte[] bytes, int otherIndex, long limit) throws IOException {
    LogPart other = parts.get(otherIndex);
    long from = Math.max(position, other.from());
    int shared = (int) (Math.min(limit, other.to()) - from);
    if (shared <= 0) {
      return limit;
    }
    int at = (int) (from - part.from());
    int otherAt = (int) (from - other.from());
    int differsAt =
        Arrays.mismatch(bytes, at, at + shared, window.peek(otherIndex), otherAt, otherAt + shared);
    if (differsAt == 0 && from == position) {
      throw new RepositoryException(
          "timeline %s forks at sequence %d, in %s and %s: two nodes have written it."
              + " Restore to an earlier time, or from a later backup",
          history.id(), position, part.name(), other.name());
    }
    return differsAt < 0 ? limit : from + differsAt;
  }
}
