package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads a collection of a running server page by page, with LRANGE, HSCAN, SSCAN or ZSCAN.
///
/// That is not atomic: the caller must detect concurrent writes. The parts end early if the key is
/// deleted or changes its type.
record ScannedCollection(Server server, Bytes key, ValueType type) implements Part.Source {
  private static final int PAGE_BYTES = 256 << 10;
  private static final int FIRST_COUNT = 4;
  private static final int MOST_COUNT = 1024;
  private static final Bytes START = Bytes.utf8("0");

  /// Answers commands in the key's database.
  @FunctionalInterface
  interface Server {
    List<RespValue> ask(List<List<Bytes>> commands) throws IOException;
  }

  /// @param next the cursor or index to continue at; null after the last page
  private record Page(List<Bytes> words, @Nullable Bytes next) {}

  /// The collection at a key; null if that is absent, a string, a stream or a module's type.
  static @Nullable ScannedCollection at(Server server, Bytes key) throws IOException {
    RespValue reply = server.ask(List.of(Words.of("TYPE", key))).getFirst();
    String name = reply instanceof RespValue.Failure ? "" : reply.text();
    return List.of(ValueType.LIST, ValueType.HASH, ValueType.SET, ValueType.ZSET).stream()
        .filter(type -> type.wireName().equals(name))
        .map(type -> new ScannedCollection(server, key, type))
        .findAny()
        .orElse(null);
  }

  /// It as a value, which reads nothing yet.
  Value.Large value() {
    return new Value.Large(type, type == ValueType.HASH, this);
  }

  /// The name of the command that counts its elements.
  String lengthCommand() {
    return switch (type) {
      case LIST -> "LLEN";
      case HASH -> "HLEN";
      case SET -> "SCARD";
      default -> "ZCARD";
    };
  }

  @Override
  public void forEach(Part.Sink sink) throws IOException {
    int count = FIRST_COUNT;
    for (Bytes cursor = START; cursor != null; ) {
      RespValue reply = ask(command(cursor, count));
      if (reply instanceof RespValue.Failure error && error.code().equals("WRONGTYPE")) {
        return;
      }
      if (reply instanceof RespValue.Failure && count > 1) {
        count = 1; // the reply may have been too large
        continue;
      }
      Page page = page(sound(reply), cursor, count);
      give(page.words(), sink);
      long bytes = page.words().stream().mapToLong(Bytes::length).sum();
      long fitting = (long) PAGE_BYTES * count / Math.max(1, bytes);
      count = Math.clamp(fitting, 1, Math.min(MOST_COUNT, 4 * count));
      cursor = page.next();
    }
  }

  private List<Bytes> command(Bytes cursor, int count) {
    return switch (type) {
      case LIST -> Words.of("LRANGE", key, cursor, Long.parseLong(cursor.toString()) + count - 1);
      case HASH -> Words.of("HSCAN", key, cursor, "COUNT", count);
      case SET -> Words.of("SSCAN", key, cursor, "COUNT", count);
      default -> Words.of("ZSCAN", key, cursor, "COUNT", count);
    };
  }

  private Page page(RespValue reply, Bytes cursor, int count) throws IOException {
    List<Bytes> strings = Words.strings(reply);
    if (type == ValueType.LIST) {
      long next = Long.parseLong(cursor.toString()) + count;
      return new Page(strings, strings.size() < count ? null : Bytes.utf8(Long.toString(next)));
    }
    Bytes next = strings.getFirst();
    return new Page(Words.strings(Words.items(reply).getLast()), next.equals(START) ? null : next);
  }

  private void give(List<Bytes> words, Part.Sink sink) throws IOException {
    if (type == ValueType.HASH) {
      giveFields(words, sink);
    } else if (type == ValueType.ZSET) {
      for (int i = 0; i < words.size(); i += 2) {
        sink.take(Part.member(words.get(i), Part.score(words.get(i + 1))));
      }
    } else {
      for (Bytes word : words) {
        sink.take(Part.of(type == ValueType.LIST ? Part.Kind.RPUSH : Part.Kind.SADD, word));
      }
    }
  }

  private void giveFields(List<Bytes> pairs, Part.Sink sink) throws IOException {
    List<Bytes> fields =
        IntStream.range(0, pairs.size() / 2).mapToObj(i -> pairs.get(2 * i)).toList();
    if (fields.isEmpty()) {
      return;
    }
    RespValue reply = ask(Words.of("HPEXPIRETIME", key, "FIELDS", fields.size(), fields));
    boolean hasNoTimes =
        reply instanceof RespValue.Failure(String message)
            && message.matches("(?s)(ERR unknown command|WRONGTYPE).*");
    List<RespValue> times = hasNoTimes ? List.of() : Words.items(sound(reply));
    for (int i = 0; i < fields.size(); i++) {
      long timeMs = i < times.size() ? Words.number(times.get(i)) : -1;
      if (timeMs != -2) { // else it has expired since the scan
        Part.field(fields.get(i), pairs.get(2 * i + 1), Math.max(0, timeMs), sink);
      }
    }
  }

  private RespValue ask(List<Bytes> command) throws IOException {
    return server.ask(List.of(command)).getFirst();
  }

  private RespValue sound(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(
          "a large %s cannot be read in parts: %s".formatted(type.wireName(), message));
    }
    return reply;
  }
}
