package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The words of one line of a [MapText], read from left to right. A word that is missing or
/// malformed is an IllegalArgumentException.
final class MapLine {
  private final String[] words;
  private int next;

  MapLine(String line, char separator) {
    this.words = line.split(String.valueOf(separator), -1);
  }

  /// Values as they are written: enums in lower case, lists as their elements.
  static String join(String separator, Object... values) {
    return Arrays.stream(values)
        .map(value ->
            switch (value) {
              case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
              case List<?> list -> join(separator, list.toArray());
              default -> value.toString();
            })
        .collect(Collectors.joining(separator));
  }

  boolean hasMore() {
    return next < words.length;
  }

  String word() {
    if (!hasMore()) {
      throw new IllegalArgumentException("a word is missing");
    }
    return words[next++];
  }

  /// The next word; empty at the end of the line.
  String optionalWord() {
    return hasMore() ? word() : "";
  }

  /// All remaining words, with spaces between them.
  String rest() {
    String rest = String.join(" ", Arrays.asList(words).subList(next, words.length));
    next = words.length;
    return rest;
  }

  int integer() {
    return Integer.parseInt(word());
  }

  long number() {
    return Long.parseLong(word());
  }

  <E extends Enum<E>> E constant(Class<E> type) {
    return Enum.valueOf(type, word().toUpperCase(Locale.ROOT));
  }

  NodeId node() {
    return new NodeId(word());
  }

  /// All remaining words.
  List<NodeId> nodes() {
    List<NodeId> nodes = new ArrayList<>();
    while (hasMore()) {
      nodes.add(node());
    }
    return nodes;
  }

  NodeAddress address() {
    String word = word();
    NodeAddress address = NodeAddress.parse(word);
    if (address == null) {
      throw new IllegalArgumentException(word);
    }
    return address;
  }

  /// Ranges separated by commas.
  List<SlotRange> slots() {
    List<SlotRange> slots = new ArrayList<>();
    for (MapLine ranges = new MapLine(word(), ','); ranges.hasMore(); ) {
      MapLine ends = new MapLine(ranges.word(), '-');
      slots.add(new SlotRange(ends.integer(), ends.integer()));
      ends.requireEnd();
    }
    return slots;
  }

  void requireEnd() {
    if (hasMore()) {
      throw new IllegalArgumentException("unexpected word " + word());
    }
  }
}
