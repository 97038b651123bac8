package io.trivet.server.command.scripting;

import io.trivet.server.command.CallWords;
import java.util.Arrays;

/// How SCRIPT FLUSH and FUNCTION FLUSH are asked to free memory. Both ways are the same here:
/// nothing is walked.
enum FlushMode {
  ASYNC,
  SYNC;

  /// Whether the words are one mode, or none.
  static boolean isAllOf(CallWords words) {
    return words.left() == 0
        || (words.left() == 1 && Arrays.stream(values()).anyMatch(mode -> words.take(mode.name())));
  }
}
