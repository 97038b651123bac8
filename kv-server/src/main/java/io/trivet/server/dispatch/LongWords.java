package io.trivet.server.dispatch;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import org.jspecify.annotations.Nullable;

/// Refuses to store a key or an element that is too long for the heap.
///
/// Only strings are stored in pieces. Anything else is on the heap several times while it is logged
/// and stored, at each start again. What is there already can still be read and removed.
final class LongWords {

  /// Of a key, or of an element of a collection.
  static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 10;

  private LongWords() {}

  /// Why the request may not run; null if it may.
  static @Nullable CommandError refusal(CommandSpec spec, Request request, KeyPositions keys) {
    return longestStored(spec, request, keys) > MOST_BYTES
        ? new CommandError(ErrorText.WORD_TOO_LONG, MOST_BYTES)
        : null;
  }

  private static int longestStored(CommandSpec spec, Request request, KeyPositions keys) {
    boolean adds = spec.has(CommandFlag.DENY_OOM);
    int longest = 0;
    if (adds && spec.group() != CommandGroup.STRING) {
      for (int word = 1; word < request.count(); word++) {
        longest = Math.max(longest, request.length(word));
      }
    } else if (spec.has(CommandFlag.WRITE) && spec.keys(request, keys)) {
      // Of a command that adds nothing, a later key may be a new name: RENAME, SMOVE.
      for (int key = adds ? 0 : 1; key < keys.count(); key++) {
        longest = Math.max(longest, request.length(keys.word(key)));
      }
    }
    return longest;
  }
}
