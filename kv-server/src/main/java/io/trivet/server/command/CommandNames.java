package io.trivet.server.command;

import io.trivet.server.bytes.Octets;
import io.trivet.server.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Commands by the last part of their name, found by a word of a request in any case, without an
/// object.
///
/// Open addressing over at least four places a name. A name is known by its ends, read as one
/// number with the bit set that makes ASCII letters small. That is all of a name of up to eight
/// letters; any other is compared in full.
final class CommandNames {
  private static final int PLACES_PER_NAME = 4;
  private static final int MIN_PLACES = 4;

  private static final long SMALL = 0x2020202020202020L;

  private final byte[][] names;

  /// Those of the names that have no more to them; else 0.
  private final long[] wholeEnds;

  private final CommandSpec[] specs;
  private final int mask;
  private final int longest;

  /// @param renames names to go by in place of the declared ones
  CommandNames(List<CommandSpec> commands, Map<String, String> renames) {
    int places =
        Math.max(MIN_PLACES, Integer.highestOneBit(commands.size() * PLACES_PER_NAME) << 1);
    names = new byte[places][];
    wholeEnds = new long[places];
    specs = new CommandSpec[places];
    mask = places - 1;
    int max = 0;
    for (CommandSpec spec : commands) {
      String last = lastName(spec);
      byte[] name = renames.getOrDefault(last, last).getBytes(StandardCharsets.ISO_8859_1);
      long ends = ends(name, 0, name.length);
      int place = place(ends, name.length);
      while (names[place] != null) {
        place = (place + 1) & mask;
      }
      names[place] = name;
      wholeEnds[place] = isShortAndPlain(name) ? ends : 0;
      specs[place] = spec;
      max = Math.max(max, name.length);
    }
    longest = max;
  }

  /// The part of a full name that stands behind the container's, in lower case.
  static String lastName(CommandSpec spec) {
    return spec.name().substring(spec.name().indexOf('|') + 1);
  }

  /// The command that a word names, or null.
  @Nullable CommandSpec find(Request request, int word) {
    int length = request.length(word);
    if (length == 0 || length > longest) {
      return null;
    }
    byte[] heap = request.heap();
    long at = request.place(word);
    long ends = ends(heap, at, length);
    int place = place(ends, length);
    while (names[place] != null) {
      if (names[place].length == length
          && (wholeEnds[place] == ends || isName(names[place], heap, at))) {
        return specs[place];
      }
      place = (place + 1) & mask;
    }
    return null;
  }

  private static boolean isName(byte[] name, byte @Nullable [] heap, long at) {
    for (int i = 0; i < name.length; i++) {
      if (Octets.lower(Octets.at(heap, at + i)) != name[i]) {
        return false;
      }
    }
    return true;
  }

  private static boolean isShortAndPlain(byte[] name) {
    return new String(name, StandardCharsets.ISO_8859_1).matches("[a-z]{1,8}");
  }

  /// The first four bytes and the last four, or all of fewer.
  private static long ends(byte @Nullable [] heap, long at, int length) {
    if (length >= Integer.BYTES) {
      long last = Octets.intAt(heap, at + length - Integer.BYTES);
      return last << Integer.SIZE | Integer.toUnsignedLong(Octets.intAt(heap, at)) | SMALL;
    }
    if (length == 0) {
      return SMALL;
    }
    int bytes = // without a loop, whose setup would cost GET and SET more than these reads
        (Octets.at(heap, at) & 0xFF) << 16
            | (Octets.at(heap, at + length / 2) & 0xFF) << 8
            | (Octets.at(heap, at + length - 1) & 0xFF);
    return bytes | SMALL;
  }

  private int place(long ends, int length) {
    return (int) (((ends + length) * 0x9E3779B97F4A7C15L) >>> 48) & mask;
  }
}
