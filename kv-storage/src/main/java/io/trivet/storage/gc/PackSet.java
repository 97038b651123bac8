package io.trivet.storage.gc;

import io.trivet.storage.pack.PackId;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A set of pack names, without their checksums.
///
/// Threads: one, or any once it no longer changes.
public final class PackSet {
  private final Map<Long, BitSet> numbers = new TreeMap<>();

  public static PackSet of(Collection<PackId> packs) {
    PackSet set = new PackSet();
    packs.forEach(pack -> set.numbersOf(pack.series()).set(pack.number()));
    return set;
  }

  /// Adds the numbers of a series from `first` on.
  public PackSet addFrom(long series, int first) {
    numbersOf(series).set(first, PackId.PER_SERIES);
    return this;
  }

  public PackSet addAll(PackSet other) {
    other.numbers.forEach((series, bits) -> numbersOf(series).or(bits));
    return this;
  }

  /// A new set with one of its series.
  public PackSet only(long series) {
    PackSet set = new PackSet();
    set.numbersOf(series).or(numbers.getOrDefault(series, new BitSet()));
    return set;
  }

  public boolean contains(PackId pack) {
    BitSet bits = numbers.get(pack.series());
    return bits != null && bits.get(pack.number());
  }

  public boolean containsAll(PackSet other) {
    return new PackSet().addAll(this).addAll(other).size() == size();
  }

  public int size() {
    return numbers.values().stream().mapToInt(BitSet::cardinality).sum();
  }

  private BitSet numbersOf(long series) {
    return numbers.computeIfAbsent(series, _ -> new BitSet());
  }

  /// Each word is `SERIES:BITMAP`, both hexadecimal.
  List<String> words() {
    return numbers.entrySet().stream()
        .map(each ->
            HexFormat.of().toHexDigits(each.getKey())
                + ":"
                + HexFormat.of().formatHex(each.getValue().toByteArray()))
        .toList();
  }

  static PackSet parse(List<String> words) {
    PackSet set = new PackSet();
    for (String word : words) {
      String[] parts = word.split(":", -1);
      set.numbers.put(
          HexFormat.fromHexDigitsToLong(parts[0]),
          BitSet.valueOf(HexFormat.of().parseHex(parts[1])));
    }
    return set;
  }
}
