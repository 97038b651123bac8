package io.trivet.server.resp;

import io.netty.buffer.ByteBuf;
import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.memory.Native;

/// Writes requests as clients do, for another node: the same words in the form of RESP.
///
/// ```
/// request = "*" count CR LF ( "$" length CR LF bytes CR LF )*count
/// ```
public final class RequestEncoder {
  private static final int LINE_END = '\r' | ('\n' << 8);

  /// A type byte, eleven digits at most, and the end of a line.
  private static final int HEADER_BYTES = 14;

  /// A [SettingsPrefix] with its header: eleven bytes at most, so a length of two digits.
  private static final int PREFIX_BYTES = 18;

  private RequestEncoder() {}

  /// No request of these words is longer, with any settings.
  public static int mostBytes(Request request) {
    long bytes = HEADER_BYTES + PREFIX_BYTES;
    for (int i = 0; i < request.count(); i++) {
      bytes += request.length(i) + HEADER_BYTES + 2;
    }
    return Math.toIntExact(bytes);
  }

  /// Writes a request into a buffer in native memory.
  ///
  /// @param mostBytes as [#mostBytes] says
  public static void write(Request request, int mostBytes, ByteBuf out) {
    write(request, 0, mostBytes, out);
  }

  /// The same for a request that another node is to execute with these settings.
  public static void write(Request request, int settings, int mostBytes, ByteBuf out) {
    out.ensureWritable(mostBytes);
    long start = out.memoryAddress() + out.writerIndex();
    long at =
        settings == 0
            ? header('*', request.count(), start)
            : prefix(settings, header('*', request.count() + 1, start));
    for (int i = 0; i < request.count(); i++) {
      int length = request.length(i);
      at = header('$', length, at);
      copy(request, i, length, at);
      at = lineEnd(at + length);
    }
    out.writerIndex(out.writerIndex() + (int) (at - start));
  }

  /// The prefix has the form of a header: a mark, a number and the end of a line.
  private static long prefix(int settings, long at) {
    long content = header('$', 1 + Int64Text.length(settings), at);
    return header((char) SettingsPrefix.MARK, settings, content);
  }

  private static void copy(Request request, int word, int length, long to) {
    byte[] heap = request.heap();
    if (heap == null) {
      Native.copy(request.place(word), to, length);
    } else {
      Native.copyIn(heap, (int) request.place(word), length, to);
    }
  }

  private static long header(char type, int number, long at) {
    Native.putByte(at, (byte) type);
    int digits = Int64Text.length(number);
    int rest = number;
    for (int i = digits; i > 0; i--) {
      Native.putByte(at + i, (byte) ('0' + rest % 10));
      rest /= 10;
    }
    return lineEnd(at + 1 + digits);
  }

  private static long lineEnd(long at) {
    Native.putShort(at, (short) LINE_END);
    return at + 2;
  }
}
