package io.trivet.server.reply;

import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.BytesVisitor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds up what an answer takes while it is made. A short request can name a large value a million
/// times, and an element that takes two bytes in a collection takes forty outside of it: what would
/// take the memory of the process is refused. The sum also goes to the [RequestMeter], which may
/// refuse the whole request.
///
/// Threads: one.
public final class ReplySize {

  private static final long MOST_BYTES = RequestBudget.REPLY_BYTES;

  /// What an element costs on the heap beside its bytes, about.
  private static final int ELEMENT_BYTES = 40;

  private final int elementBytes;
  private long bytes;
  private long firstBytes;

  /// For an answer of plain elements.
  public ReplySize() {
    this(1);
  }

  /// For an answer that needs more than its elements.
  ///
  /// @param objects made for an element: itself, its score, its place in a table
  public ReplySize(int objects) {
    this.elementBytes = objects * ELEMENT_BYTES;
  }

  /// A list for so many elements, which are counted when they come ([#into]).
  ///
  /// @throws CommandError if they take too much, however short they are
  public <T> List<T> listFor(int elements) {
    requireRoomFor(elements);
    return new ArrayList<>(elements);
  }

  /// The same for elements that are a whole answer; it counts them itself.
  ///
  /// @param block for the first of them, and the list's for as long as that is used; may be empty
  public static BulkList bulksFor(int elements, byte[] block) {
    ReplySize size = new ReplySize();
    size.requireRoomFor(elements);
    return new BulkList(size, elements, block);
  }

  /// Whether so many plain elements, with so many bytes together, are within the limit.
  public static boolean fits(long elements, long contentBytes) {
    return elements * ELEMENT_BYTES + contentBytes <= MOST_BYTES;
  }

  private void requireRoomFor(int elements) {
    if (elements > 1 && (long) elements * elementBytes > MOST_BYTES) {
      throw new CommandError(ErrorText.REPLY_TOO_LARGE);
    }
  }

  /// A visitor that copies what it receives into `target`, and counts it if it was not there.
  ///
  /// @return a visitor that throws a [CommandError] if it is one too many
  public BytesVisitor into(Collection<? super Bytes> target) {
    return (array, from, to) -> {
      if (target.add(Bytes.copyOf(array, from, to))) {
        add((long) to - from);
      }
    };
  }

  /// Counts an element. One alone is never too large.
  ///
  /// @throws CommandError if it is one too many, and not counted
  public void add(long contentBytes) {
    if (bytes > 0 && bytes + contentBytes + elementBytes > MOST_BYTES) {
      throw new CommandError(ErrorText.REPLY_TOO_LARGE);
    }
    count(contentBytes);
  }

  private void count(long contentBytes) {
    bytes += contentBytes + elementBytes;
    if (firstBytes == 0) {
      firstBytes = bytes;
    }
    RequestMeter.reply(bytes - firstBytes);
  }

  /// Counts an element, or that there is none.
  ///
  /// @throws CommandError if it is one too many
  public void add(@Nullable Bytes element) {
    add(element == null ? 0 : element.length());
  }

  /// Counts a whole answer among others.
  ///
  /// @throws CommandError if it is one too many, and not counted
  public void add(Reply reply) {
    add(bytes(reply));
  }

  /// Counts a whole answer that must be given, however large: what it tells of has happened.
  public void addAnyway(Reply reply) {
    count(bytes(reply));
  }

  /// To be asked before something happens whose answer must be given.
  ///
  /// @throws CommandError if the answers behind the first, which may be of any size, take too much
  public void requireRoom() {
    if (bytes - firstBytes > MOST_BYTES) {
      throw new CommandError(ErrorText.REPLY_TOO_LARGE);
    }
  }

  long bytes() {
    return bytes;
  }

  /// What a whole answer takes of the heap, about.
  public static long bytes(Reply reply) {
    return switch (reply) {
      case Reply.Simple(String text) -> text.length();
      case Reply.Failure(String text) -> text.length();
      case Reply.Bulk(Bytes value) -> value.length();
      case Reply.BulkText(String text) -> text.length();
      case Reply.Decimal(String digits) -> digits.length();
      case Reply.BigNumber(String digits) -> digits.length();
      case Reply.Verbatim(_, Bytes text) -> text.length();
      case Reply.Bulks(_, BulkList elements) -> elements.countedBytes();
      case Reply.Bulks(_, List<? extends @Nullable Bytes> elements) -> {
        long sum = 0;
        for (Bytes element : elements) {
          sum += ELEMENT_BYTES + (element == null ? 0 : element.length());
        }
        yield sum;
      }
      case Reply.Aggregate(_, List<? extends Reply> elements) -> bytes(elements);
      case Reply.Attributed(List<? extends Reply> attributes, Reply plain) ->
          bytes(attributes) + bytes(plain);
      case Reply.Several(List<? extends Reply> replies) -> bytes(replies);
      case Reply.Int64 _, Reply.Absent _, Reply.Float64 _, Reply.Truth _ -> 0;
    };
  }

  private static long bytes(List<? extends Reply> replies) {
    long sum = 0;
    for (Reply reply : replies) {
      sum += ELEMENT_BYTES + bytes(reply);
    }
    return sum;
  }
}
