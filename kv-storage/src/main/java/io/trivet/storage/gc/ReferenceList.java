package io.trivet.storage.gc;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.SealedText;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// An immutable object that keeps packs from being deleted. Persistent: never change.
///
/// @param name `HOLDER-RANDOM`
/// @param superseded the lists that may be deleted after the delay
/// @param isFinal whether its holder is gone, so that it may be deleted too
public record ReferenceList(
    String name, Holdings holdings, List<String> superseded, boolean isFinal) {
  public static final String FOLDER = "lists";
  private static final String KIND = "references";

  static String newName(String holder, RandomGenerator random) {
    return holder + "-" + HexFormat.of().toHexDigits(random.nextLong());
  }

  /// The list that ends a holder's others.
  public static ReferenceList ending(
      String holder, List<String> superseded, RandomGenerator random) {
    return new ReferenceList(
        newName(holder, random), Holdings.of("", 0, List.of()), superseded, true);
  }

  public String holder() {
    return holderOf(name);
  }

  public static String holderOf(String name) {
    return name.split("-", -1)[0];
  }

  static String key(String name) {
    return FOLDER + "/" + name;
  }

  public void publish(ObjectStore store) throws IOException {
    store.put(key(name), encode());
  }

  byte[] encode() {
    return new SealedText(KIND)
        .line("node", holdings.node())
        .line("shard", holdings.shard())
        .line("series", HexFormat.of().toHexDigits(holdings.series()))
        .line("packs", holdings.packs().words().toArray())
        .line("reserved", holdings.reserved().words().toArray())
        .line("supersedes", superseded.toArray())
        .line("final", isFinal)
        .seal();
  }

  /// Reads a list, which must exist.
  static ReferenceList read(ObjectStore store, String name) throws IOException {
    byte[] bytes = store.get(key(name));
    if (bytes == null) {
      throw new IOException("%s has no reference list %s".formatted(store.place(), name));
    }
    return SealedText.read(
        KIND,
        key(name),
        bytes,
        lines ->
            new ReferenceList(
                name,
                new Holdings(
                    SealedText.word(lines, "node"),
                    Integer.parseInt(SealedText.word(lines, "shard")),
                    HexFormat.fromHexDigitsToLong(SealedText.word(lines, "series")),
                    PackSet.parse(SealedText.words(lines, "packs")),
                    PackSet.parse(SealedText.words(lines, "reserved"))),
                List.copyOf(SealedText.words(lines, "supersedes")),
                Boolean.parseBoolean(SealedText.word(lines, "final"))));
  }

  /// Those of some lists that stay until their holders publish again.
  public static List<ReferenceList> current(List<ReferenceList> lists) {
    Set<String> superseded = new HashSet<>();
    lists.forEach(list -> superseded.addAll(list.superseded));
    return lists.stream().filter(list -> !list.isFinal && !superseded.contains(list.name)).toList();
  }
}
