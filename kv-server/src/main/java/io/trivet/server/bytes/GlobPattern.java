package io.trivet.server.bytes;

import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A glob pattern as KEYS, SCAN, PSUBSCRIBE and access rules know it, compiled once.
///
/// ```
/// *        any bytes, also none            ?       any one byte
/// [abc]    one of these                    [a-c]   one of this range, in either direction
/// [^abc]   any other byte                  \x      the byte x itself
/// ```
///
/// A class that is not closed ends with the pattern; a backslash at the very end stands for itself.
/// Ranges compare bytes as signed numbers, as C does. The empty text matches only the empty
/// pattern: whoever wants `*` to match it, too, asks [#isAll] first.
///
/// Compiling takes time and memory linear in the pattern. Matching a pattern that [#isWithinLimits]
/// takes time linear in the text.
///
/// Threads: immutable.
public final class GlobPattern {
  /* Stars divide a pattern into a prefix, infixes and a suffix, each of a fixed length. Prefix and
  suffix are compared in place. Each infix is searched behind the previous one; its leftmost
  occurrence is always the best, so nothing is tried twice and there is no recursion.

  A short infix is compared at each position. A long one would cost its length per byte of text that
  way, so it is searched with the Shift-And algorithm [1], which advances 64 elements in one step.

  [1] Baeza-Yates and Gonnet, "A New Approach to Text Searching", CACM 35(10), 1992. */

  /// The longest pattern that a client may send.
  public static final int MOST_BYTES = 64 << 10;

  /// The most bytes of text that the part between two stars may stand for.
  public static final int MOST_INFIX_BYTES = 1 << 10;

  private static final int SHORT_INFIX_BYTES = 16;

  private static final int STAR = -1;
  private static final int ANY = -2;

  /// Codes below this are classes: the first class is -3, the second -4.
  private static final int FIRST_CLASS = -3;

  private static final int CLASS_WORDS = 4;
  private static final int OCTETS = 256;

  /// The bits of `A` to `Z` in their word of a class.
  private static final long CAPITALS = ((1L << 26) - 1) << ('A' - Long.SIZE);

  private static final long[] NO_BITS = {};

  private final boolean isAll;
  private final boolean isAnyCase;

  /// A byte (0 to 255), or a code.
  private final int[] elements;

  /// Four words of bits a class.
  private final long[] classes;

  /// Where the stars are among the elements.
  private final int[] stars;

  private final int longestInfix;

  /// For each byte value a row with one bit per element, set if the element accepts that byte.
  /// Empty unless an infix is long.
  private final long[] masks;

  private GlobPattern(Compiler compiled) {
    this.isAll = compiled.pattern.length() == 1 && compiled.pattern.at(0) == '*';
    this.isAnyCase = compiled.isAnyCase;
    this.elements = Arrays.copyOf(compiled.elements, compiled.elementCount);
    this.classes = Arrays.copyOf(compiled.classes, compiled.classCount * CLASS_WORDS);
    this.stars = new int[compiled.starCount];
    int longest = 0;
    for (int element = 0, star = 0; element < elements.length; element++) {
      if (elements[element] == STAR) {
        longest = star == 0 ? 0 : Math.max(longest, element - stars[star - 1] - 1);
        stars[star++] = element;
      }
    }
    this.longestInfix = longest;
    this.masks = longest > SHORT_INFIX_BYTES ? masks() : NO_BITS;
  }

  /// A pattern that tells letters of different case apart.
  public static GlobPattern of(Bytes pattern) {
    return new Compiler(pattern, false).compile();
  }

  /// A pattern that takes ASCII letters in any case.
  public static GlobPattern ofAnyCase(Bytes pattern) {
    return new Compiler(pattern, true).compile();
  }

  /// An upper bound of the heap that the compiled form of a pattern takes.
  public static long heapBytes(Bytes pattern) {
    int starCount = 0;
    for (int i = 0; i < pattern.length(); i++) {
      starCount += pattern.at(i) == '*' ? 1 : 0;
    }
    boolean mayHaveMasks = starCount > 1 && pattern.length() > SHORT_INFIX_BYTES + 2;
    long maskBytes = mayHaveMasks ? (long) OCTETS * Long.BYTES * words(pattern.length()) : 0;
    return 128 + 20L * pattern.length() + maskBytes;
  }

  /// Whether no infix is longer than [#MOST_INFIX_BYTES].
  public boolean isWithinLimits() {
    return longestInfix <= MOST_INFIX_BYTES;
  }

  /// Whether the pattern is a single star.
  public boolean isAll() {
    return isAll;
  }

  /// Whether only [#literalPrefix] matches.
  public boolean isLiteral() {
    return literalElements() == elements.length;
  }

  /// The bytes with which every match begins.
  public Bytes literalPrefix() {
    byte[] prefix = new byte[literalElements()];
    for (int i = 0; i < prefix.length; i++) {
      prefix[i] = (byte) elements[i];
    }
    return Bytes.of(prefix);
  }

  private int literalElements() {
    int count = 0;
    while (!isAnyCase && count < elements.length && elements[count] >= 0) {
      count++;
    }
    return count;
  }

  /// Whether `text` matches.
  public boolean matches(Bytes text) {
    return matches(text.array(), 0, text.length());
  }

  /// Whether the bytes at a place (see [Octets]) match.
  public boolean matches(byte @Nullable [] heap, long at, int length) {
    if (length == 0 || stars.length == 0) {
      return length == elements.length && fits(0, length, heap, at);
    }
    int suffix = stars[stars.length - 1] + 1;
    long end = at + length - (elements.length - suffix);
    if (length < elements.length - stars.length
        || !fits(0, stars[0], heap, at)
        || !fits(suffix, elements.length, heap, end)) {
      return false;
    }
    long next = at + stars[0];
    for (int star = 1; star < stars.length && next <= end; star++) {
      int from = stars[star - 1] + 1;
      next =
          stars[star] - from > SHORT_INFIX_BYTES
              ? skipLong(from, stars[star], heap, next, end)
              : skipShort(from, stars[star], heap, next, end);
    }
    return next <= end;
  }

  /// The place behind the first occurrence of the elements `[from, to)` in the text `[at, end)`;
  /// beyond `end` if there is none.
  private long skipShort(int from, int to, byte @Nullable [] heap, long at, long end) {
    long start = at;
    while (start + to - from <= end && !fits(from, to, heap, start)) {
      start++;
    }
    return start + to - from;
  }

  /// The same by Shift-And: bit `i` of the state says that the text read so far ends with the
  /// elements from `from` up to and including `i`.
  private long skipLong(int from, int to, byte @Nullable [] heap, long at, long end) {
    int rowWords = words(elements.length);
    int firstWord = from >> 6;
    long[] state = new long[((to - 1) >> 6) - firstWord + 1];
    for (long place = at; place < end; place++) {
      int row = (Octets.at(heap, place) & 0xFF) * rowWords + firstWord;
      long carry = 1L << from;
      for (int word = 0; word < state.length; word++) {
        long before = state[word];
        state[word] = (before << 1 | carry) & masks[row + word];
        carry = before >>> 63;
      }
      if ((state[state.length - 1] & (1L << (to - 1))) != 0) {
        return place + 1;
      }
    }
    return end + 1;
  }

  /// Sets an element's bit only in the rows where its acceptance changes, of which there are at
  /// most a few per byte of the pattern. Adding each row to the next then fills those between, for
  /// 64 elements in one step.
  private long[] masks() {
    int rowWords = words(elements.length);
    long[] rows = new long[OCTETS * rowWords];
    for (int element = stars[0]; element < stars[stars.length - 1]; element++) {
      long carry = 0;
      for (int word = 0; word < CLASS_WORDS; word++) {
        long accepted = accepted(elements[element], word);
        for (long edges = accepted ^ (accepted << 1 | carry); edges != 0; edges &= edges - 1) {
          int octet = word * Long.SIZE + Long.numberOfTrailingZeros(edges);
          rows[octet * rowWords + (element >> 6)] |= 1L << element;
        }
        carry = accepted >>> 63;
      }
    }
    for (int at = rowWords; at < rows.length; at++) {
      rows[at] ^= rows[at - rowWords];
    }
    return rows;
  }

  /// One of the four words of bits for the byte values that an element accepts.
  private long accepted(int element, int word) {
    if (element >= 0) {
      return element >> 6 == word ? cased(1L << element, word, isAnyCase) : 0;
    }
    return switch (element) {
      case STAR -> 0;
      case ANY -> -1L;
      default -> classes[(FIRST_CLASS - element) * CLASS_WORDS + word];
    };
  }

  /// The bytes of a word of bits whose folded value is among `folded`; none folds to a capital.
  private static long cased(long folded, int word, boolean isAnyCase) {
    return isAnyCase && word == 'A' >> 6
        ? (folded & ~CAPITALS) | ((folded >>> ('a' - 'A')) & CAPITALS)
        : folded;
  }

  private static int words(int bits) {
    return Math.ceilDiv(bits, Long.SIZE);
  }

  /// Whether the elements `[from, to)`, none of which is a star, match the text at a place.
  private boolean fits(int from, int to, byte @Nullable [] heap, long at) {
    for (int element = from; element < to; element++) {
      if (!fits(elements[element], Octets.at(heap, at + element - from))) {
        return false;
      }
    }
    return true;
  }

  private boolean fits(int element, byte octet) {
    if (element >= 0) {
      return element == ((isAnyCase ? Octets.lower(octet) : octet) & 0xFF);
    }
    if (element == ANY) {
      return true;
    }
    int bit = octet & 0xFF;
    return (classes[(FIRST_CLASS - element) * CLASS_WORDS + (bit >> 6)] & (1L << bit)) != 0;
  }

  /// Turns a pattern into elements.
  private static final class Compiler {
    private final Bytes pattern;
    private final boolean isAnyCase;
    private final int[] elements;
    private int elementCount;
    private int starCount;
    private long[] classes = NO_BITS;
    private int classCount;
    private int next;

    Compiler(Bytes pattern, boolean isAnyCase) {
      this.pattern = pattern;
      this.isAnyCase = isAnyCase;
      this.elements = new int[pattern.length()];
    }

    GlobPattern compile() {
      while (next < pattern.length()) {
        byte octet = pattern.at(next++);
        switch (octet) {
          case '*' -> star();
          case '?' -> add(ANY);
          case '[' -> addClass();
          case '\\' -> literal(next < pattern.length() ? pattern.at(next++) : octet);
          default -> literal(octet);
        }
      }
      return new GlobPattern(this);
    }

    private void star() {
      if (elementCount == 0 || elements[elementCount - 1] != STAR) {
        add(STAR);
        starCount++;
      }
    }

    private void literal(byte octet) {
      add((isAnyCase ? Octets.lower(octet) : octet) & 0xFF);
    }

    private void add(int element) {
      elements[elementCount++] = element;
    }

    private void addClass() {
      boolean isNegated = next < pattern.length() && pattern.at(next) == '^';
      if (isNegated) {
        next++;
      }
      long[] bits = new long[CLASS_WORDS];
      while (next < pattern.length() && pattern.at(next) != ']') {
        member(bits);
      }
      next++;
      if (isNegated) {
        for (int i = 0; i < CLASS_WORDS; i++) {
          bits[i] = ~bits[i];
        }
      }
      if (classCount * CLASS_WORDS == classes.length) {
        classes = Arrays.copyOf(classes, Math.max(CLASS_WORDS, 2 * classes.length));
      }
      System.arraycopy(bits, 0, classes, classCount * CLASS_WORDS, CLASS_WORDS);
      add(FIRST_CLASS - classCount++);
    }

    /// Adds what the next member of a class stands for.
    private void member(long[] bits) {
      int left = pattern.length() - next;
      byte octet = pattern.at(next);
      if (octet == '\\' && left >= 2) {
        set(bits, pattern.at(next + 1));
        next += 2;
      } else if (left >= 3 && pattern.at(next + 1) == '-') {
        range(bits, octet, pattern.at(next + 2));
        next += 3;
      } else {
        range(bits, octet, octet);
        next++;
      }
    }

    /// Adds the bytes whose folded value is in a range, a word at a time.
    private void range(long[] bits, byte one, byte other) {
      int first = folded((byte) Math.min(one, other));
      int last = folded((byte) Math.max(one, other));
      for (int word = 0; word < CLASS_WORDS; word++) {
        int base = (byte) (word * Long.SIZE);
        int from = Math.max(first - base, 0);
        int to = Math.min(last - base, Long.SIZE - 1);
        if (from <= to) {
          bits[word] |= cased((-1L << from) & (-1L >>> (Long.SIZE - 1 - to)), word, isAnyCase);
        }
      }
    }

    private int folded(byte octet) {
      return isAnyCase ? Octets.lower(octet) : octet;
    }

    private static void set(long[] bits, byte octet) {
      int bit = octet & 0xFF;
      bits[bit >> 6] |= 1L << bit;
    }
  }
}
