package io.trivet.server.forward;

import io.trivet.storage.memory.Native;
import org.jspecify.annotations.Nullable;

/// Finds where replies end in a stream of RESP2 or RESP3 whose bytes come in pieces of any size,
/// and makes nothing of them. A [ReplyMarker] ends as a reply does.
///
/// A reply is over when no value is awaited any more: an aggregate awaits its elements in place of
/// itself, and attributes come before the value that they belong to. So one counter does for any
/// depth.
///
/// Threads: one.
final class ReplyScanner {
  /// No reply ends here.
  static final long UNFINISHED = -1;

  private static final int LINE_END_BYTES = 2;

  /// The type byte of the line being read, or 0 between lines.
  private int type;

  private long number;
  private boolean isNegative;

  /// Bytes still to come of a byte string and its line end.
  private long stringBytes;

  /// Values still to come until the reply is whole; 0 between replies.
  private long awaited;

  /// The type byte with which the reply began.
  private byte first;

  /// Goes on with the bytes in native memory from address `from` to address `to`.
  ///
  /// @return the address behind the first reply that ends there, or [#UNFINISHED]: then all bytes
  ///   have been looked at
  /// @throws IllegalStateException if the bytes are no RESP
  long scan(long from, long to) {
    long at = from;
    while (at < to) {
      if (stringBytes > 0) {
        long passed = Math.min(stringBytes, to - at);
        at += passed;
        stringBytes -= passed;
        if (stringBytes == 0 && valueEnds()) {
          return at;
        }
      } else if (type == 0) {
        begin(Native.getByte(at++));
      } else if (lineEnds(Native.getByte(at++))) {
        return at;
      }
    }
    return UNFINISHED;
  }

  /// Whether the reply that ended last, or is under way, is an error.
  boolean isError() {
    return first == '-' || first == '!';
  }

  /// Whether it is a push, which answers no request.
  boolean isPush() {
    return first == '>';
  }

  /// The marker that ended last; null if that was a reply.
  @Nullable ReplyMarker marker() {
    return ReplyMarker.of(first);
  }

  /// The number in that marker.
  long number() {
    return number;
  }

  /// Whether the bytes so far end with a whole reply.
  boolean isBetweenReplies() {
    return awaited == 0;
  }

  private void begin(byte octet) {
    type = octet;
    number = 0;
    isNegative = false;
    if (awaited == 0) {
      awaited = 1;
      first = octet;
    }
  }

  /// Takes one byte more of a line; true if the reply ends with it.
  private boolean lineEnds(byte octet) {
    if (octet >= '0' && octet <= '9') {
      number = number * 10 + (octet - '0');
    } else if (octet == '-') {
      isNegative = true;
    } else if (octet == '\n') {
      return ended();
    }
    return false;
  }

  private boolean ended() {
    int line = type;
    switch (line) {
      case '+', '-', ':', '_', '#', ',', '(' -> {
        return valueEnds();
      }
      case '$', '=', '!' -> {
        if (isNegative) {
          return valueEnds();
        }
        stringBytes = number + LINE_END_BYTES;
      }
      case '*', '~', '>' -> {
        awaited += isNegative ? 0 : number;
        return valueEnds();
      }
      case '%' -> {
        awaited += 2 * number;
        return valueEnds();
      }
      case '|' -> {
        awaited += 2 * number;
        type = 0;
      }
      default -> {
        if (ReplyMarker.of(line) == null) {
          throw new IllegalStateException("no type of RESP: " + line);
        }
        return valueEnds();
      }
    }
    return false;
  }

  private boolean valueEnds() {
    type = 0;
    awaited--;
    return awaited == 0;
  }
}
