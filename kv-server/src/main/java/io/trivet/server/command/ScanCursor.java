package io.trivet.server.command;

import io.trivet.storage.key.PlacementRules;

/// The part of a SCAN cursor that names the placement rules (ADR 0131). New rules can move a key
/// behind the cursor, so a scan that began under other rules starts again.
///
/// ```
///  cursor:  tag << 46 | position, see KeyspaceScan
/// ```
///
/// The tag is 0 until the first change, and then counts from 1 to 127 in a circle. A cursor stays
/// below 2^53, because some clients parse it as a double.
public final class ScanCursor {
  private static final int TAG_SHIFT = 46;
  private static final long TAGS = 127;
  private static final long TAG_MASK = TAGS << TAG_SHIFT;

  private ScanCursor() {}

  /// The cursor for the first slot under these rules. Unlike 0, it does not end a scan.
  public static long restart(PlacementRules rules) {
    return rules.changes() == 0 ? 0 : (1 + (rules.changes() - 1) % TAGS) << TAG_SHIFT;
  }

  /// Whether a cursor is a [#restart].
  public static boolean isRestart(long cursor) {
    return cursor != 0 && position(cursor) == 0;
  }

  /// Whether the scan must restart.
  public static boolean isOutdated(long cursor, PlacementRules rules) {
    return cursor != 0 && rules.changes() > 0 && (cursor & TAG_MASK) != restart(rules);
  }

  /// A cursor without its tag.
  public static long position(long cursor) {
    return cursor & ~TAG_MASK;
  }

  /// The cursor for a position; 0 for the end.
  public static long of(long position, PlacementRules rules) {
    return position == 0 ? 0 : position | restart(rules);
  }
}
