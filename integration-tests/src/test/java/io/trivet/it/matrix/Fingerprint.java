package io.trivet.it.matrix;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Summarizes a key's type, expiry and content. It reads in pages, so a value of any size works.
final class Fingerprint {
  private static final int PAGE_ELEMENTS = 1_000;
  private static final int PAGE_BYTES = 1 << 20;
  private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

  private final Wire wire;
  private final String key;

  /// A set, because a scan may repeat elements. Those of ordered types include their position.
  private final Set<Long> hashes = new HashSet<>();

  /// @param expiry negative without one; else the time, or the whole days left if that is near
  record Summary(String type, long expiry, int parts, long hash) {
    static final Summary MISSING = new Summary("none", -2, 0, 0);

    /// For a collection from which each server has removed other elements.
    Summary withoutContent() {
      return new Summary(type, expiry, parts, 0);
    }
  }

  private Fingerprint(Wire wire, String key) {
    this.wire = wire;
    this.key = key;
  }

  /// Reads a key of the selected database.
  static Summary of(Wire wire, String key) throws IOException {
    String type = Replies.require(wire, "TYPE", key).text();
    return type.equals("none") ? Summary.MISSING : new Fingerprint(wire, key).read(type);
  }

  private Summary read(String type) throws IOException {
    switch (type) {
      case "string" -> readString();
      case "list" -> readRanks("LRANGE");
      case "zset" -> readRanks("ZRANGE", "WITHSCORES");
      case "set" -> scan("SSCAN");
      case "hash" -> scan("HSCAN");
      case "stream" -> readStream();
      default -> throw new AssertionError("Fingerprint cannot read the type " + type);
    }
    long sum = hashes.stream().mapToLong(Long::longValue).sum();
    return new Summary(type, expiry(ask("PEXPIRETIME")), hashes.size(), sum);
  }

  private void readString() throws IOException {
    long length = Long.parseLong(ask("STRLEN").text());
    for (long from = 0; from < length; from += PAGE_BYTES) {
      add(from, ask("GETRANGE", "" + from, "" + (from + PAGE_BYTES - 1)).text());
    }
  }

  /// Fractional scores are rounded, because STOREDIST may differ in the last digits.
  private void readRanks(String command, String... options) throws IOException {
    List<WireReply> page;
    int from = 0;
    do {
      Stream<String> range = Stream.of("" + from, "" + (from + PAGE_ELEMENTS - 1));
      page =
          ask(command, Stream.concat(range, Stream.of(options)).toArray(String[]::new)).children();
      for (int i = 0; i < page.size(); i++) {
        String text = page.get(i).text();
        if (options.length > 0 && i % 2 == 1) {
          text = Double.toString(Math.rint(Double.parseDouble(text) * 16));
        }
        add(hashes.size(), text);
      }
      from += PAGE_ELEMENTS;
    } while (page.size() >= PAGE_ELEMENTS);
  }

  private void scan(String command) throws IOException {
    String cursor = "0";
    do {
      List<WireReply> reply = ask(command, cursor, "COUNT", "" + PAGE_ELEMENTS).children();
      cursor = reply.getFirst().text();
      List<WireReply> page = reply.getLast().children();
      if (command.equals("SSCAN")) {
        page.forEach(member -> add(0, member.text()));
      } else if (!page.isEmpty()) {
        addFields(page);
      }
    } while (!cursor.equals("0"));
  }

  private void addFields(List<WireReply> pairs) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("FIELDS", "" + pairs.size() / 2));
    for (int i = 0; i < pairs.size(); i += 2) {
      arguments.add(pairs.get(i).text());
    }
    List<WireReply> times = ask("HPEXPIRETIME", arguments.toArray(String[]::new)).children();
    for (int i = 0; i < times.size(); i++) {
      add(expiry(times.get(i)), pairs.get(2 * i).text() + "=" + pairs.get(2 * i + 1).text());
    }
  }

  private void readStream() throws IOException {
    List<WireReply> page = ask("XRANGE", "-", "+", "COUNT", "" + PAGE_ELEMENTS).children();
    while (!page.isEmpty()) {
      page.forEach(entry -> add(hashes.size(), Integer.toString(entry.hashCode())));
      String after = "(" + page.getLast().children().getFirst().text();
      page = ask("XRANGE", after, "+", "COUNT", "" + PAGE_ELEMENTS).children();
    }
    for (WireReply group : Replies.require(wire, "XINFO", "GROUPS", key).children()) {
      List<WireReply> upToLastId = group.children().subList(0, 8);
      add(0, upToLastId + " " + ask("XPENDING", upToLastId.get(1).text()));
    }
  }

  private WireReply ask(String command, String... arguments) throws IOException {
    Stream<String> request = Stream.concat(Stream.of(command, key), Stream.of(arguments));
    return Replies.require(wire, request.toArray(String[]::new));
  }

  private void add(long position, String text) {
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(StandardCharsets.ISO_8859_1));
    hashes.add(
        new SplittableRandom(Long.rotateLeft(position, 32) ^ checksum.getValue()).nextLong());
  }

  /// The servers apply a relative expiry at different times.
  private static long expiry(WireReply reply) {
    long atMs = Long.parseLong(reply.text());
    long leftMs = atMs - System.currentTimeMillis();
    return atMs < 0 || leftMs > YEAR_MS ? atMs : TimeUnit.MILLISECONDS.toDays(leftMs);
  }
}
