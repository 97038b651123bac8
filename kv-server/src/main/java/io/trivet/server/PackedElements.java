package io.trivet.server;

import io.trivet.server.rdb.Elements;
import io.trivet.server.rdb.Listpack;
import io.trivet.server.rdb.Ziplist;
import io.trivet.server.reply.CommandError;
import io.trivet.storage.value.Bytes;
import java.util.function.Supplier;

/// The elements of a ziplist or a listpack as RESTORE reads them, for tools. Every method throws an
/// [IllegalStateException] at what is malformed.
///
/// Threads: one.
public final class PackedElements {
  private final Elements elements;

  private PackedElements(Elements elements) {
    this.elements = elements;
  }

  /// Over all of a ziplist.
  public static PackedElements ziplist(Bytes packed) {
    return new PackedElements(checked(() -> new Ziplist(packed)));
  }

  /// Over all of a listpack.
  public static PackedElements listpack(Bytes packed) {
    return new PackedElements(checked(() -> new Listpack(packed)));
  }

  /// Whether another one comes before the end mark.
  public boolean hasNext() {
    return checked(elements::hasNext);
  }

  /// The next one; a number as its digits.
  public Bytes next() {
    return checked(elements::next);
  }

  private static <T> T checked(Supplier<T> step) {
    try {
      return step.get();
    } catch (CommandError malformed) {
      throw new IllegalStateException("malformed packed elements", malformed);
    }
  }
}
