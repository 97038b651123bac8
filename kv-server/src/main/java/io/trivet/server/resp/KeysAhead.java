package io.trivet.server.resp;

import io.trivet.storage.memory.Native;

/// A glance at requests that have come and are not decoded yet, for the word behind each name,
/// which in most commands is a key; in those that run scripts it is the third. The word behind the
/// key is often an element, but for a score.
///
/// It judges nothing, and stops at whatever is unusual or unfinished: that is for [RequestDecoder].
///
/// Threads: the owner's.
public final class KeysAhead {

  /// Takes a word that lies in native memory.
  @FunctionalInterface
  public interface Visitor {
    void visit(long address, int length);
  }

  /// Numbers up to 9999: where requests are larger, the time to find their keys does not count.
  private static final int MOST_DIGITS = 4;

  /// The line before a word of fewer than ten bytes.
  private static final int SHORT_HEADER_BYTES = 4;

  private static final int KEY_OF_SCRIPT = 3;
  private static final int BEHIND_SCORE = 3;
  private static final int LOWER_CASE = 0x20;
  private static final int NONE = -1;

  private final Visitor keys;
  private final Visitor elements;
  private long at;
  private long end;

  /// @param elements is shown a word of the key that `keys` was shown last
  public KeysAhead(Visitor keys, Visitor elements) {
    this.keys = keys;
    this.elements = elements;
  }

  /// Shows the keys of the first requests in `length` bytes at `address`, one of each at most.
  ///
  /// @return how many requests it has come through
  public int show(long address, int length, int mostRequests) {
    at = address;
    end = address + length;
    int requests = 0;
    while (requests < mostRequests && passRequest()) {
      requests++;
    }
    return requests;
  }

  private boolean passRequest() {
    int words = number('*');
    if (words > 1 && passSettingsPrefix()) {
      words--;
    }
    int keyWord = 1;
    int elementWord = 2;
    for (int word = 0; word < words; word++) {
      int bytes = number('$');
      if (bytes == NONE || bytes > end - at) {
        return false;
      }
      if (word == 0 && runsScript(bytes)) {
        keyWord = KEY_OF_SCRIPT;
        elementWord = NONE;
      } else if (word == 0 && words > BEHIND_SCORE && bytes > 0 && letter(0) == 'z') {
        elementWord = BEHIND_SCORE;
      } else if (word == keyWord) {
        keys.visit(at, bytes);
      } else if (word == elementWord) {
        elements.visit(at, bytes);
      }
      at += bytes + 2;
    }
    return words != NONE;
  }

  /// Skips a [SettingsPrefix], if one comes next.
  private boolean passSettingsPrefix() {
    if (end - at <= SHORT_HEADER_BYTES
        || Native.getByte(at + SHORT_HEADER_BYTES) != SettingsPrefix.MARK) {
      return false;
    }
    int bytes = number('$');
    at += bytes + 2;
    return true;
  }

  /// Whether the name that comes next begins as those of EVAL and FCALL do, and no others.
  private boolean runsScript(int bytes) {
    if (bytes < "eval".length()) {
      return false;
    }
    return (letter(0) == 'e' && letter(1) == 'v') || (letter(0) == 'f' && letter(1) == 'c');
  }

  private int letter(int index) {
    return Native.getByte(at + index) | LOWER_CASE;
  }

  /// The number in a line that begins with `mark`, or [#NONE].
  private int number(char mark) {
    if (end - at < MOST_DIGITS + 2 || Native.getByte(at) != mark) {
      return NONE;
    }
    int value = 0;
    for (int i = 1; i <= MOST_DIGITS + 1; i++) {
      int digit = Native.getByte(at + i) - '0';
      if (digit < 0 || digit > 9) {
        at += i + 2;
        return value;
      }
      value = 10 * value + digit;
    }
    return NONE;
  }
}
