package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import org.jspecify.annotations.Nullable;

/// Refuses to store a key or an element that is too long for the heap.
///
/// Only strings are stored in pieces. Anything else is on the heap several times while it is logged
/// and stored, at each start again. What is there already can still be read and removed.
public final class LongWords {

  /// Of an element of a collection; in a hash, of a field with its value.
  public static final long MOST_ELEMENT_BYTES = Runtime.getRuntime().maxMemory() / 10;

  /// Of a key, which is less: the rows of its entry, its expiry and its elements each repeat it.
  private static final long MOST_KEY_BYTES = Runtime.getRuntime().maxMemory() / 100;

  private static final int RECEIVES = KeyFlag.INSERT.bit() | KeyFlag.UPDATE.bit();

  private LongWords() {}

  /// Why the request may not run; null if it may.
  ///
  /// @param requestBytes not less than those of all its words
  public static @Nullable CommandError refusal(
      CommandSpec spec, Request request, int requestBytes, KeyPositions keys) {
    return requestBytes > MOST_KEY_BYTES
            && (hasLongKey(spec, request, keys) || hasLongElement(spec, request))
        ? tooLong()
        : null;
  }

  /// For an element that is no word of a request.
  ///
  /// @throws CommandError if it is too long
  public static void requireElement(int bytes) {
    if (bytes > MOST_ELEMENT_BYTES) {
      throw tooLong();
    }
  }

  /// The same for a key.
  public static void requireKey(int bytes) {
    if (bytes > MOST_KEY_BYTES) {
      throw tooLong();
    }
  }

  private static CommandError tooLong() {
    return new CommandError(ErrorText.WORD_TOO_LONG, MOST_KEY_BYTES, MOST_ELEMENT_BYTES);
  }

  private static boolean hasLongKey(CommandSpec spec, Request request, KeyPositions keys) {
    if (!spec.has(CommandFlag.WRITE) || !spec.keys(request, keys)) {
      return false;
    }
    for (int key = 0; key < keys.count(); key++) {
      // Of a command that adds nothing, a later key may be a new name: RENAME, SMOVE.
      boolean mayBeNew =
          spec.has(CommandFlag.DENY_OOM) || (key > 0 && (keys.flagBits(key) & RECEIVES) != 0);
      if (mayBeNew && request.length(keys.word(key)) > MOST_KEY_BYTES) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasLongElement(CommandSpec spec, Request request) {
    if (!spec.has(CommandFlag.DENY_OOM) || spec.group() == CommandGroup.STRING) {
      return false;
    }
    for (int word = 1; word < request.count(); word++) {
      boolean isValue = spec.group() == CommandGroup.HASH && word > 1 && word % 2 == 1;
      long fieldBytes = isValue ? request.length(word - 1) : 0;
      if (fieldBytes + request.length(word) > MOST_ELEMENT_BYTES) {
        return true;
      }
    }
    return false;
  }
}
