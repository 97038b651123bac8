package io.trivet.server.command.server;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The cursor of CLUSTERSCAN: a SCAN cursor that clients route like a key.
///
/// ```
/// N-{TAG}-POSITION    TAG hashes to the slot; POSITION is the lower half of the SCAN cursor
/// ```
///
/// The first field is Valkey's fingerprint of the hash seed, which here is part of the position.
/// Instead it counts the changes of the placement rules.
final class ClusterCursor {
  private static final int SLOT_SHIFT = 32;
  private static final long POSITION_MASK = (1L << SLOT_SHIFT) - 1;
  private static final int MOST_BYTES = 64;
  private static final Pattern FORMAT = Pattern.compile("[0-9]+-\\{[^{}]+}-([0-9]{1,10})");

  /// Computed at the first use.
  private static final class Tags {
    /// For each slot, the first number whose digits in base 36 hash to it.
    private static final int[] BY_SLOT = search();

    private static int[] search() {
      int[] numbers = new int[Slot.COUNT];
      Arrays.fill(numbers, -1);
      for (int number = 0, missing = Slot.COUNT; missing > 0; number++) {
        int slot = Slot.of(tag(number).getBytes(StandardCharsets.US_ASCII));
        if (numbers[slot] < 0) {
          numbers[slot] = number;
          missing--;
        }
      }
      return numbers;
    }
  }

  private ClusterCursor() {}

  private static String tag(int number) {
    return Integer.toString(number, Character.MAX_RADIX);
  }

  /// The SCAN cursor for the beginning of a slot.
  static long startOf(int slot) {
    return (long) slot << SLOT_SHIFT;
  }

  /// The slot at which a SCAN cursor continues.
  static int slot(long cursor) {
    return (int) (cursor >>> SLOT_SHIFT);
  }

  /// The text for a SCAN cursor.
  static String encode(long cursor, PlacementRules rules) {
    return rules.changes()
        + "-{"
        + tag(Tags.BY_SLOT[slot(cursor)])
        + "}-"
        + (cursor & POSITION_MASK);
  }

  /// Whether a valid cursor is from before a change of the rules, so that its scan must restart.
  static boolean isOutdated(Bytes text, PlacementRules rules) {
    return rules.changes() > 0 && !text.toString().startsWith(rules.changes() + "-");
  }

  /// The SCAN cursor of a text.
  ///
  /// @throws CommandError if it is no cursor
  static long decode(Bytes text) {
    Matcher parts = FORMAT.matcher(text.length() > MOST_BYTES ? "" : text.toString());
    if (!parts.matches() || Long.parseLong(parts.group(1)) > POSITION_MASK) {
      throw new CommandError(ErrorText.CLUSTER_CURSOR);
    }
    return startOf(Slot.of(text.array())) | Long.parseLong(parts.group(1));
  }
}
