package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.storage.value.Bytes;

/// Expands what Redis has compressed with LZF.
///
/// ```
/// 000LLLLL  L+1 bytes            those bytes
/// LLLddddd  dddddddd             L+2 bytes that stood d+1 bytes before
/// 111ddddd  LLLLLLLL  dddddddd   L+9 of them
/// ```
final class Lzf {
  /// Three bytes stand for 264 at most.
  static final int MOST_RATIO = 88;

  private static final int LONG_MATCH = 7;

  private Lzf() {}

  /// The `length` bytes that all of `input` stands for.
  static Bytes expand(ByteCursor input, int length) {
    byte[] output = new byte[length];
    int end = 0;
    while (input.left() > 0) {
      int control = input.octet();
      int kind = control >>> 5;
      int run = kind == 0 ? control + 1 : kind + 2 + (kind == LONG_MATCH ? input.octet() : 0);
      int distance = kind == 0 ? 0 : (((control & 0x1F) << Byte.SIZE) | input.octet()) + 1;
      require(run <= length - end && distance <= end);
      if (kind == 0) {
        input.copyTo(output, end, run);
      } else if (distance >= run) {
        System.arraycopy(output, end - distance, output, end, run);
      } else {
        for (int at = end; at < end + run; at++) { // the match overlaps its own output
          output[at] = output[at - distance];
        }
      }
      end += run;
    }
    require(end == length);
    return Bytes.of(output);
  }
}
