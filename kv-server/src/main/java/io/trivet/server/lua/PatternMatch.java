package io.trivet.server.lua;

/// A Lua pattern tried on a subject (Lua 5.1 Reference Manual, §5.4.1).
///
/// It backtracks, as Lua's own matcher does and with the same results; but it can be stopped, and
/// its recursion has a bound.
///
/// Threads: the interpreter's.
final class PatternMatch {
  static final int NO_MATCH = -1;

  private static final int MOST_CAPTURES = 32;
  private static final int DEEPEST = 200;

  // In the place of a capture's end.
  private static final int OPEN = -1;
  private static final int POSITION = -2;

  private static final int[] NO_CAPTURES = {};

  private final Run run;
  private final Text subject;
  private final Text pattern;

  /// Start and end of each capture.
  private int[] captures = NO_CAPTURES;

  private int captureCount;
  private int start;
  private int end;

  /// @param pattern without the `^` that anchors it
  PatternMatch(Run run, Text subject, Text pattern) {
    run.spend(pattern.length());
    this.run = run;
    this.subject = subject;
    this.pattern = pattern.untilZero();
  }

  /// The end of the match that begins at `from`, or [#NO_MATCH].
  int matchAt(int from) {
    captureCount = 0;
    start = from;
    end = match(from, 0, 0);
    return end;
  }

  /// How many captures the last match has made.
  int captureCount() {
    return captureCount;
  }

  /// Pushes a capture of the last match, from 0. Where there are none, the whole match is the
  /// first.
  void pushCapture(LuaStack lua, int number) {
    if (number >= captureCount) {
      if (number > 0) {
        throw LuaError.of("invalid capture index");
      }
      lua.push(subject.slice(start, end));
      return;
    }
    int from = captures[2 * number];
    int to = captures[2 * number + 1];
    switch (to) {
      case OPEN -> throw LuaError.of("unfinished capture");
      case POSITION -> lua.pushNumber(from + 1);
      default -> lua.push(subject.slice(from, to));
    }
  }

  /// Matches the pattern from `firstItem` on against the subject from `from` on.
  private int match(int from, int firstItem, int depth) {
    if (depth > DEEPEST) {
      throw LuaError.of("pattern too complex");
    }
    int at = from;
    int item = firstItem;
    while (at != NO_MATCH && item < pattern.length()) {
      run.spend(1);
      int first = pattern.at(item);
      int second = pattern.at(item + 1);
      if (first == '(' || first == ')') {
        return first == '(' ? open(at, item, depth + 1) : close(at, item, depth + 1);
      } else if (first == '$' && item + 1 == pattern.length()) {
        return at == subject.length() ? at : NO_MATCH;
      } else if (first == '%' && second == 'b') {
        at = balanced(at, item + 2);
        item += 4;
      } else if (first == '%' && second == 'f') {
        at = frontier(at, item + 2);
        item = CharacterClass.end(pattern, item + 2);
      } else if (first == '%' && CharacterClass.isDigit(second)) {
        at = repeated(at, second - '1');
        item += 2;
      } else {
        int after = CharacterClass.end(pattern, item);
        int quantifier = pattern.at(after);
        if (quantifier == '*' || quantifier == '+' || quantifier == '?') {
          return longest(at, item, after, depth + 1);
        } else if (quantifier == '-') {
          return shortest(at, item, after, depth + 1);
        }
        at = fits(at, item, after) ? at + 1 : NO_MATCH;
        item = after;
      }
    }
    return at;
  }

  private boolean fits(int at, int item, int after) {
    run.spend(after - item);
    return at < subject.length() && CharacterClass.contains(pattern, item, after, subject.at(at));
  }

  private int longest(int from, int item, int after, int depth) {
    int least = pattern.at(after) == '+' ? 1 : 0;
    int most = pattern.at(after) == '?' ? 1 : Integer.MAX_VALUE;
    int count = 0;
    while (count < most && fits(from + count, item, after)) {
      count++;
    }
    int result = NO_MATCH;
    for (; count >= least && result == NO_MATCH; count--) {
      result = match(from + count, after + 1, depth);
    }
    return result;
  }

  private int shortest(int from, int item, int after, int depth) {
    for (int at = from; ; at++) {
      int result = match(at, after + 1, depth);
      if (result != NO_MATCH || !fits(at, item, after)) {
        return result;
      }
    }
  }

  private int open(int at, int item, int depth) {
    if (captureCount == MOST_CAPTURES) {
      throw LuaError.of("too many captures");
    }
    if (captures.length == 0) {
      captures = new int[2 * MOST_CAPTURES];
    }
    boolean isPosition = pattern.at(item + 1) == ')';
    captures[2 * captureCount] = at;
    captures[2 * captureCount + 1] = isPosition ? POSITION : OPEN;
    captureCount++;
    int result = match(at, item + (isPosition ? 2 : 1), depth);
    if (result == NO_MATCH) {
      captureCount--;
    }
    return result;
  }

  private int close(int at, int item, int depth) {
    for (int slot = 2 * captureCount - 1; slot > 0; slot -= 2) {
      if (captures[slot] == OPEN) {
        captures[slot] = at;
        int result = match(at, item + 1, depth);
        if (result == NO_MATCH) {
          captures[slot] = OPEN;
        }
        return result;
      }
    }
    throw LuaError.of("invalid pattern capture");
  }

  /// `%bxy`, with x at `item`.
  private int balanced(int from, int item) {
    if (item + 2 > pattern.length()) {
      throw LuaError.of("unbalanced pattern");
    }
    if (subject.at(from) != pattern.at(item)) {
      return NO_MATCH;
    }
    int unclosed = 1;
    for (int at = from + 1; at < subject.length(); at++) {
      run.spend(1);
      if (subject.at(at) == pattern.at(item + 1)) {
        if (--unclosed == 0) {
          return at + 1;
        }
      } else if (subject.at(at) == pattern.at(item)) {
        unclosed++;
      }
    }
    return NO_MATCH;
  }

  /// `%f[set]`, with the bracket at `item`.
  private int frontier(int at, int item) {
    if (pattern.at(item) != '[') {
      throw LuaError.of("missing '[' after '%f' in pattern");
    }
    int after = CharacterClass.end(pattern, item);
    run.spend(after - item);
    return !CharacterClass.contains(pattern, item, after, subject.at(at - 1))
            && CharacterClass.contains(pattern, item, after, subject.at(at))
        ? at
        : NO_MATCH;
  }

  /// `%1` to `%9`.
  private int repeated(int at, int number) {
    if (number < 0 || number >= captureCount || captures[2 * number + 1] == OPEN) {
      throw LuaError.of("invalid capture index");
    }
    int from = captures[2 * number];
    int length = captures[2 * number + 1] - from;
    if (length < 0 || length > subject.length() - at) {
      return NO_MATCH;
    }
    run.spend(length / 16);
    long base = subject.address();
    return (int) CFunction.MEMCMP.call(base + from, base + at, length, 0) == 0
        ? at + length
        : NO_MATCH;
  }
}
