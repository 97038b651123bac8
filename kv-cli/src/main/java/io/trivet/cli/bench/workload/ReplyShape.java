package io.trivet.cli.bench.workload;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The replies that a command may get. Its text is alternatives with `|` between them. Each is a
/// RESP type byte and optionally the number of the reply's first line: `$100` is a string of 100
/// bytes, `*12` an array of 12 elements, `:` any integer, and `_` any null.
///
/// Threads: any; immutable.
public final class ReplyShape {
  /// The type of every null reply, also of RESP2's `$-1` and `*-1`.
  public static final byte NULL = '_';

  static final ReplyShape ANY = new ReplyShape("anything", new byte[0], new long[0]);

  private static final Pattern ALTERNATIVE = Pattern.compile("[+_#,(]|[$*:%~=](-?\\d{1,18})?");
  private static final long ANY_NUMBER = Long.MIN_VALUE;

  private final String text;
  private final byte[] types;
  private final long[] numbers;

  private ReplyShape(String text, byte[] types, long[] numbers) {
    this.text = text;
    this.types = types;
    this.numbers = numbers;
  }

  /// @throws IllegalArgumentException if the text is no shape
  static ReplyShape parse(String text) {
    String[] alternatives = text.split("\\|", -1);
    byte[] types = new byte[alternatives.length];
    long[] numbers = new long[alternatives.length];
    for (int index = 0; index < alternatives.length; index++) {
      Matcher matcher = ALTERNATIVE.matcher(alternatives[index]);
      if (!matcher.matches()) {
        throw new IllegalArgumentException(
            "expected a reply such as +, :1, *12 or $100|_, not " + text);
      }
      types[index] = (byte) alternatives[index].charAt(0);
      numbers[index] = matcher.group(1) == null ? ANY_NUMBER : Long.parseLong(matcher.group(1));
    }
    return new ReplyShape(text, types, numbers);
  }

  /// Whether a reply with this type byte and this number in its first line is expected.
  public boolean matches(byte type, long number) {
    for (int index = 0; index < types.length; index++) {
      if (types[index] == type && (numbers[index] == ANY_NUMBER || numbers[index] == number)) {
        return true;
      }
    }
    return types.length == 0;
  }

  /// The error message for a reply that does not match.
  public String mismatch(byte type, long number) {
    boolean hasNumber = "$*:%~=".indexOf(type) >= 0;
    return "expected the reply " + text + ", got " + (char) type + (hasNumber ? number : "");
  }
}
