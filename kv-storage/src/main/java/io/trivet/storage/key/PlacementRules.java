package io.trivet.storage.key;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Patterns that make the prefix of a key its hash tag, so that related keys share a slot (ADR
/// 0131). With `bull:*:`, the key `bull:mail:17` has the slot of `{bull:mail:}`.
///
/// - A `*` stands for all bytes up to the first occurrence of the text that follows it.
/// - A final `$` requires that the key ends there, or continues with a control character.
/// - A hash tag in the key takes precedence.
/// - If several patterns match, the shortest prefix counts. Keys that one pattern keeps together
///   therefore stay together under any other.
///
/// The text form is `VERSION,PATTERN,...`. Persistent: never change it or the matching.
///
/// Threads: any; immutable.
public final class PlacementRules {
  /// The slots of Redis Cluster.
  public static final PlacementRules NONE = new PlacementRules(0, List.of());

  /// In place of an [#id]: the request depends on no rules.
  public static final long ANY_ID = -1;

  public static final int MAX_PATTERNS = 64;
  public static final int MAX_PATTERN_BYTES = 100;

  /// The version that a cluster is created with. Every change has a higher one.
  private static final int INITIAL_VERSION = 1;

  /// Bounds the search for the end of a `*`.
  private static final int MAX_PREFIX_BYTES = 512;

  private static final int NO_MATCH = Integer.MAX_VALUE;

  /// The only internal key without a hash tag. Its slot never changes.
  private static final byte[] LIBRARIES_KEY = "libraries".getBytes(StandardCharsets.US_ASCII);

  /// Gossip repeats the same rules in every message.
  private static volatile PlacementRules lastParsed = NONE;

  private final int version;
  private final List<String> patterns;
  private final long id;
  private final String text;

  /// For each first byte, its patterns; null if it has none.
  private final @Nullable Candidates[] byFirstByte = new Candidates[256];

  private record Candidates(List<Parsed> patterns) {}

  /// @param literals the texts between the stars
  /// @param isAnchored whether the pattern ends with `$`
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Parsed(byte[][] literals, boolean isAnchored) {}

  private PlacementRules(int version, Collection<String> patterns) {
    this.version = version;
    this.patterns = patterns.stream().map(PlacementRules::normalize).distinct().sorted().toList();
    if (this.patterns.size() > MAX_PATTERNS) {
      throw new IllegalArgumentException(
          "a cluster has at most " + MAX_PATTERNS + " placement rules");
    }
    this.text =
        this.patterns.stream()
            .map(","::concat)
            .collect(Collectors.joining("", Integer.toString(version), ""));
    this.id =
        (long) version << Integer.SIZE
            | Integer.toUnsignedLong(String.join(",", this.patterns).hashCode());
    this.patterns.stream()
        .map(PlacementRules::parsePattern)
        .collect(Collectors.groupingBy(pattern -> pattern.literals[0][0]))
        .forEach((first, group) -> byFirstByte[first] = new Candidates(group));
  }

  private static Parsed parsePattern(String pattern) {
    boolean isAnchored = pattern.endsWith("$");
    String prefix = isAnchored ? pattern.substring(0, pattern.length() - 1) : pattern;
    byte[][] literals =
        Stream.of(prefix.split("\\*+"))
            .map(text -> text.getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new);
    return new Parsed(literals, isAnchored);
  }

  /// The rules of a new cluster.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static PlacementRules initial(Collection<String> patterns) {
    return patterns.isEmpty() ? NONE : new PlacementRules(INITIAL_VERSION, patterns);
  }

  /// The next version, with other patterns.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public PlacementRules next(Collection<String> newPatterns) {
    return new PlacementRules(Math.max(version, INITIAL_VERSION) + 1, newPatterns);
  }

  /// Whether these rules directly follow others, and leave a key in its slot.
  public boolean keepsSlot(Bytes key, PlacementRules previous) {
    return version == Math.max(previous.version, INITIAL_VERSION) + 1
        && slotOf(key) == previous.slotOf(key);
  }

  /// Reads what [#toString] wrote.
  ///
  /// @throws IllegalArgumentException if it did not
  public static PlacementRules parse(String text) {
    PlacementRules rules = lastParsed;
    if (!rules.text.equals(text)) {
      rules = parseNew(text);
      lastParsed = rules;
    }
    return rules;
  }

  private static PlacementRules parseNew(String text) {
    List<String> fields = List.of(text.split(",", -1));
    int version = Integer.parseInt(fields.getFirst());
    if (version < 0 || (version == 0 && fields.size() > 1)) {
      throw new IllegalArgumentException("invalid version of placement rules: " + version);
    }
    return version == 0 ? NONE : new PlacementRules(version, fields.subList(1, fields.size()));
  }

  /// [#parse], or [#NONE] without a text.
  public static PlacementRules parseOrNone(@Nullable String text) {
    return text == null ? NONE : parse(text);
  }

  /// A pattern without a final `*`, which is implied.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static String normalize(String pattern) {
    if (pattern.isEmpty() || pattern.startsWith("*") || pattern.length() > MAX_PATTERN_BYTES) {
      throw new IllegalArgumentException(
          "a pattern has 1 to %d characters and starts with fixed text, as in bull:*:"
              .formatted(MAX_PATTERN_BYTES));
    }
    if (!pattern
        .chars()
        .allMatch(each -> each > ' ' && each <= '~' && ",{}?[]\\".indexOf(each) < 0)) {
      throw new IllegalArgumentException(
          "a pattern consists of printable ASCII without spaces or any of ,{}?[]\\ and its only wildcard is *");
    }
    if (pattern.matches("(.*\\*)?\\$|.*\\$\\*+")) {
      throw new IllegalArgumentException(
          "a pattern can end with $ only after fixed text, as in jobs$");
    }
    return String.join("*", pattern.split("\\*+"));
  }

  /// Whether [#normalize] accepts a pattern.
  public static boolean isValid(String pattern) {
    try {
      var _ = normalize(pattern);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// In alphabetical order.
  public List<String> patterns() {
    return patterns;
  }

  /// How often the rules were changed after the cluster's creation.
  public int changes() {
    return Math.max(0, version - INITIAL_VERSION);
  }

  /// Identifies these rules between nodes; 0 for [#NONE], and higher for each later version.
  public long id() {
    return id;
  }

  /// The later one of these rules and others.
  public PlacementRules orNewer(PlacementRules other) {
    return other.id > id ? other : this;
  }

  /// The slot of a key.
  public int slotOf(Bytes key) {
    return slotOf(key.array(), 0, key.length());
  }

  /// The slot of the key in the bytes `[from, to)`.
  public int slotOf(byte[] bytes, int from, int to) {
    return Slot.of(bytes, from, from + hashedLength(bytes, from, to - from));
  }

  /// The slot of the `length` bytes at `address`.
  public int slotOf(long address, int length) {
    return Slot.of(address, hashedLength(null, address, length));
  }

  /// How many of a key's first bytes decide its slot: all, unless a pattern applies.
  ///
  /// @param heap null if `start` is a native address
  private int hashedLength(byte @Nullable [] heap, long start, int length) {
    Candidates candidates = length == 0 ? null : byFirstByte[byteAt(heap, start) & 0xFF];
    return candidates == null ? length : hashedLength(candidates.patterns, heap, start, length);
  }

  private static int hashedLength(
      List<Parsed> patterns, byte @Nullable [] heap, long start, int length) {
    int shortest = NO_MATCH;
    for (int i = 0; i < patterns.size(); i++) {
      Parsed pattern = patterns.get(i);
      int end = match(pattern.literals, heap, start, Math.min(length, MAX_PREFIX_BYTES));
      if (end < shortest
          && (!pattern.isAnchored || end == length || (byteAt(heap, start + end) & 0xFF) < ' ')) {
        shortest = end;
      }
    }
    boolean isExempt =
        shortest == NO_MATCH
            || hasTag(heap, start, length)
            || (length == LIBRARIES_KEY.length && startsWith(LIBRARIES_KEY, heap, start));
    return isExempt ? length : shortest;
  }

  /// The length of the matching prefix, or [#NO_MATCH].
  private static int match(byte[][] literals, byte @Nullable [] heap, long start, int length) {
    int end = 0;
    for (byte[] literal : literals) {
      int last = end == 0 ? Math.min(0, length - literal.length) : length - literal.length;
      while (end <= last && !startsWith(literal, heap, start + end)) {
        end++;
      }
      if (end > last) {
        return NO_MATCH;
      }
      end += literal.length;
    }
    return end;
  }

  private static boolean startsWith(byte[] literal, byte @Nullable [] heap, long start) {
    for (int i = 0; i < literal.length; i++) {
      if (byteAt(heap, start + i) != literal[i]) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasTag(byte @Nullable [] heap, long start, int length) {
    return heap == null
        ? Slot.hasTag(start, length)
        : Slot.hasTag(heap, (int) start, (int) start + length);
  }

  private static byte byteAt(byte @Nullable [] heap, long position) {
    return heap == null ? Native.getByte(position) : heap[(int) position];
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PlacementRules rules
        && id == rules.id
        && patterns.equals(rules.patterns);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(id);
  }

  @Override
  public String toString() {
    return text;
  }
}
