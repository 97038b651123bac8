package io.trivet.server.execute;

import io.trivet.server.command.Argument;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.function.IntPredicate;

/// Recognizes a KEYS or SCAN that can match keys of one slot only, because its pattern has a whole
/// hash tag before the first special character, as `app:{42}:*` has.
final class TaggedPatterns {

  private static final String SPECIAL = "*?[\\";

  private TaggedPatterns() {}

  /// Whether a request is such a one, and its slot is among the given ones.
  static boolean staysIn(CommandSpec spec, Request request, IntPredicate slots) {
    Argument pattern = spec.routing().pattern();
    int word = pattern == null ? -1 : spec.position(pattern, request);
    return word >= 0 && staysIn(request.word(word), slots);
  }

  private static boolean staysIn(Bytes pattern, IntPredicate slots) {
    int open = -1;
    for (int i = 0; i < pattern.length() && SPECIAL.indexOf(pattern.at(i)) < 0; i++) {
      if (open < 0 && pattern.at(i) == '{') {
        open = i;
      } else if (open >= 0 && pattern.at(i) == '}') {
        return i > open + 1 && slots.test(Slot.of(pattern.array(), 0, i + 1));
      }
    }
    return false;
  }
}
