package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A line between the replies on a multiplexed forwarding connection, which says whose they are
/// (ADR 0091).
///
/// ```
/// marker = type number CR LF                            the number is decimal, and not negative
/// ```
///
/// Each session of the connection answers its own parcels in order. Session 0 gets all parcels and
/// gives all replies until a marker says otherwise, so there are no markers while nothing waits. An
/// unknown type ends the connection. Persistent: never change, never reuse.
public enum ReplyMarker {
  /// The following replies and markers are those of the session with this number.
  SESSION('@'),
  /// The session gets the parcel with this number and all later ones.
  TAKES('&'),
  /// The session has ended, and may have executed its unanswered requests. The number is 0.
  LOST('/');

  private final char type;

  ReplyMarker(char type) {
    this.type = type;
  }

  /// The marker that begins with this byte; null if a reply does.
  static @Nullable ReplyMarker of(int type) {
    return switch (type) {
      case '@' -> SESSION;
      case '&' -> TAKES;
      case '/' -> LOST;
      default -> null;
    };
  }

  /// Appends the line.
  public void write(long number, ByteBuf out) {
    out.writeByte(type).writeCharSequence(number + "\r\n", StandardCharsets.US_ASCII);
  }
}
