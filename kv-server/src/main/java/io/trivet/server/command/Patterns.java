package io.trivet.server.command;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.key.Slot;
import io.trivet.storage.txn.KeyVisitor;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Compiles the glob patterns that clients send, and refuses those beyond the limits of
/// [GlobPattern] with a [CommandError].
public final class Patterns {
  private Patterns() {}

  /// A pattern that tells letters of different case apart.
  public static GlobPattern of(Bytes text) {
    requireLength(text.length());
    return checked(GlobPattern.of(text));
  }

  /// A pattern that takes ASCII letters in any case.
  public static GlobPattern ofAnyCase(Bytes text) {
    requireLength(text.length());
    return checked(GlobPattern.ofAnyCase(text));
  }

  /// Applies the limit on length alone, for patterns of another syntax.
  public static void requireLength(long bytes) {
    if (bytes > GlobPattern.MOST_BYTES) {
      throw tooLong();
    }
  }

  /// A step of SCAN that visits only one slot if all keys that match `pattern` are in it. The
  /// visitor still has to apply the pattern.
  public static long scan(
      KeyspaceScan scan,
      @Nullable GlobPattern pattern,
      long cursor,
      long count,
      KeyVisitor visitor) {
    if (pattern != null) {
      byte[] prefix = pattern.literalPrefix().array();
      if (pattern.isLiteral() || Slot.hasTag(prefix)) {
        return scan.scanOnly(scan.rules().slotOf(prefix, 0, prefix.length), cursor, count, visitor);
      }
    }
    return scan.scan(cursor, count, visitor);
  }

  private static GlobPattern checked(GlobPattern pattern) {
    if (!pattern.isWithinLimits()) {
      throw tooLong();
    }
    return pattern;
  }

  private static CommandError tooLong() {
    return new CommandError(
        ErrorText.PATTERN_TOO_LONG, GlobPattern.MOST_BYTES, GlobPattern.MOST_INFIX_BYTES);
  }
}
