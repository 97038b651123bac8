package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Refuses a request whose arguments would fill the heap, before any of them is copied there (I36).
///
/// A request arrives in native memory. Its handler copies arguments to the heap, often several
/// times: to lock a key, to run on a worker, to compare an option as a string. The values that a
/// command stores are left to [LongWords] and to `maxmemory`.
public final class RequestSize {
  private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 8;

  /// How often a request may be on the heap at once; a script's argument is copied most.
  private static final int COPIES = 4;

  /// The same for a new element: as an argument, and in its collection.
  private static final int ELEMENT_COPIES = 2;

  /// Administrative commands turn their arguments into strings.
  private static final long MOST_ADMINISTRATIVE_BYTES = MOST_BYTES / 4;

  /// What an argument and its part of the reply take of the heap besides their bytes, about.
  private static final int ARGUMENT_BYTES = 128;

  /// What an element of a collection takes besides its bytes, about.
  private static final int ELEMENT_BYTES = 64;

  /// The same in a list, whose elements are packed into chunks.
  private static final int LIST_ELEMENT_BYTES = 16;

  private RequestSize() {}

  /// Why the request may not run; null if it may. Takes constant time unless the request is large.
  ///
  /// @param freeHeap what large collections leave free, which the copies may take as well
  public static @Nullable CommandError refusal(
      CommandSpec spec, Request request, LongSupplier freeHeap) {
    long atMost = request.extentBytes() + (long) ARGUMENT_BYTES * request.count();
    return atMost <= MOST_ADMINISTRATIVE_BYTES
        ? null
        : refusalOfLarge(spec, request, freeHeap.getAsLong());
  }

  private static @Nullable CommandError refusalOfLarge(
      CommandSpec spec, Request request, long freeBytes) {
    long limit =
        switch (spec.group()) {
          case SERVER, CLUSTER, SENTINEL -> MOST_ADMINISTRATIVE_BYTES;
          default -> MOST_BYTES + freeBytes / (addsElements(spec) ? ELEMENT_COPIES : COPIES);
        };
    return copiedBytes(spec, request) > limit
        ? new CommandError(ErrorText.REQUEST_TOO_LARGE, spec.name(), limit)
        : null;
  }

  private static boolean addsElements(CommandSpec spec) {
    return spec.handler() instanceof KeyspaceHandler
        && spec.has(CommandFlag.DENY_OOM)
        && spec.group() != CommandGroup.STRING;
  }

  /// The transaction of a command on keys accounts for the number of its arguments itself, but not
  /// for the elements that they become before the command ends.
  private static long copiedBytes(CommandSpec spec, Request request) {
    if (!(spec.handler() instanceof KeyspaceHandler)) {
      return request.wordBytes() + (long) ARGUMENT_BYTES * request.count();
    }
    return spec.has(CommandFlag.DENY_OOM)
        ? keyBytes(spec, request) + (long) storedArgumentBytes(spec) * request.count()
        : request.wordBytes();
  }

  /// Strings are stored outside the heap, and a field of a hash is two arguments.
  private static int storedArgumentBytes(CommandSpec spec) {
    return switch (spec.group()) {
      case STRING -> 0;
      case LIST -> LIST_ELEMENT_BYTES;
      case HASH -> ELEMENT_BYTES / 2;
      default -> ELEMENT_BYTES;
    };
  }

  private static long keyBytes(CommandSpec spec, Request request) {
    KeyPositions keys = new KeyPositions();
    long bytes = 0;
    if (spec.keys(request, keys)) {
      for (int key = 0; key < keys.count(); key++) {
        bytes += request.length(keys.word(key));
      }
    }
    return bytes;
  }
}
