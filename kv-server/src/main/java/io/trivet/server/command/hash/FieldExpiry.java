package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.Arguments.unixTime;

import io.trivet.server.command.Alternatives;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.HashValue;

/// The expiry option of one HGETEX or HSETEX request: EX, PX, EXAT, PXAT, or a keyword instead.
///
/// Threads: the command's.
final class FieldExpiry {
  static final long SECOND_MS = 1000;

  /// Redis takes no later time from a command, though its files have room for one.
  private static final long LATEST_MS = HashValue.LATEST_MS >> 2;

  private static final long NO_TIME = -1;

  private final Call call;
  private final long nowMs;
  private final String keyword;
  private long expiresAtMs = NO_TIME;
  private boolean hasKeyword;

  /// @param keyword PERSIST or KEEPTTL
  FieldExpiry(Call call, long nowMs, String keyword) {
    this.call = call;
    this.nowMs = nowMs;
    this.keyword = keyword;
  }

  /// Its description, for a declaration.
  static Alternatives argument(String keyword) {
    return either(
            "expiration",
            int64("seconds").after("EX"),
            int64("milliseconds").after("PX"),
            unixTime("unix-time-seconds").after("EXAT"),
            unixTime("unix-time-milliseconds").after("PXAT"),
            token(keyword))
        .optional();
  }

  /// Takes a number of units after `fromMs`, and returns that time in milliseconds since 1970.
  ///
  /// @throws CommandError if the number is no integer, negative or too large
  static long takeTime(Call call, CallWords words, long fromMs, long unitMs) {
    long units = words.takeInt64(ErrorText.NOT_AN_INTEGER);
    if (units < 0) {
      throw new CommandError(ErrorText.FIELD_EXPIRE_NEGATIVE);
    }
    if (units > (LATEST_MS - fromMs) / unitMs) {
      throw new CommandError(ErrorText.INVALID_EXPIRE, call.spec().name());
    }
    return fromMs + units * unitMs;
  }

  /// Takes the next arguments if they are this option, and returns whether they were.
  ///
  /// @throws CommandError if the option is repeated or its time is invalid
  boolean take(CallWords words) {
    if (words.take(keyword)) {
      requireFirst();
      hasKeyword = true;
      return true;
    }
    return take(words, "EX", nowMs, SECOND_MS)
        || take(words, "PX", nowMs, 1)
        || take(words, "EXAT", 0, SECOND_MS)
        || take(words, "PXAT", 0, 1);
  }

  private boolean take(CallWords words, String option, long fromMs, long unitMs) {
    if (!words.take(option)) {
      return false;
    }
    requireFirst();
    if (words.left() == 0) {
      throw new CommandError(ErrorText.FIELD_EXPIRE_MISSING);
    }
    expiresAtMs = takeTime(call, words, fromMs, unitMs);
    return true;
  }

  private void requireFirst() {
    if (hasKeyword || hasTime()) {
      throw new CommandError(ErrorText.FIELD_EXPIRE_REPEATED, keyword);
    }
  }

  boolean hasKeyword() {
    return hasKeyword;
  }

  boolean hasTime() {
    return expiresAtMs != NO_TIME;
  }

  /// Whether a time was given that has already passed, so that the fields are to be deleted.
  boolean hasPassed() {
    return hasTime() && expiresAtMs <= nowMs;
  }

  /// Milliseconds since 1970, if it [#hasTime].
  long expiresAtMs() {
    return expiresAtMs;
  }

  /// The time that fields get and keep, or [HashValue#NEVER].
  long keptMs() {
    return hasTime() && !hasPassed() ? expiresAtMs : HashValue.NEVER;
  }
}
