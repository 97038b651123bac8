package io.trivet.cli.rdb;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The least that one command can add to a value. A value is its parts: by them it is built where
/// it is too large for one request, and compared between servers that lay it out differently.
///
/// @param words behind the key
/// @param notes behind those: bookkeeping in which even a Redis and its replica may differ
public record Part(Kind kind, List<Bytes> words, List<Bytes> notes) {
  /// The default settings of a stream for idempotent producers.
  public static final Part DEFAULT_IDEMPOTENCY =
      idempotency(Idempotency.DEFAULT.durationSeconds(), Idempotency.DEFAULT.maxSize());

  private static final Bytes FIELDS = Bytes.utf8("FIELDS");
  private static final Bytes ONE = Bytes.utf8("1");

  /// Which command adds it.
  public enum Kind {
    APPEND,
    RPUSH,
    SADD,
    ZADD,
    HSET,
    HPEXPIREAT,
    XADD,
    XSETID,
    XGROUP_CREATE,
    XGROUP_CREATECONSUMER,
    XGROUP_DESTROY,
    XCLAIM,
    XNACK,
    XCFGSET,
    XIDMPRECORD;

    /// Whether one command takes the words of many parts.
    public boolean isJoinable() {
      return this == RPUSH || this == SADD || this == ZADD || this == HSET;
    }
  }

  /// Takes the parts of a value, in the order in which they must be added.
  @FunctionalInterface
  public interface Sink {
    void take(Part part) throws IOException;
  }

  /// Reads the parts of a value, any number of times.
  @FunctionalInterface
  public interface Source {
    void forEach(Sink sink) throws IOException;
  }

  /// A part without notes.
  public static Part of(Kind kind, Bytes... words) {
    return new Part(kind, List.of(words), List.of());
  }

  /// A member of a sorted set.
  public static Part member(Bytes member, double score) {
    return of(Kind.ZADD, Bytes.utf8(Double.toString(score).replace("Infinity", "inf")), member);
  }

  /// Gives a sink a field of a hash, followed by its expiry time unless that is 0.
  public static void field(Bytes name, Bytes value, long expiresAtMs, Sink sink)
      throws IOException {
    sink.take(of(Kind.HSET, name, value));
    if (expiresAtMs != SnapshotReader.NEVER) {
      sink.take(fieldExpiry(name, expiresAtMs));
    }
  }

  /// The expiry time of a field.
  public static Part fieldExpiry(Bytes name, long expiresAtMs) {
    return of(Kind.HPEXPIREAT, Bytes.utf8(Long.toString(expiresAtMs)), FIELDS, ONE, name);
  }

  /// Parses a score as Redis or [#member] writes it.
  public static double score(Bytes text) {
    return Double.parseDouble(text.toString().replace("inf", "Infinity"));
  }

  /// The time in a [#fieldExpiry].
  public long expiresAtMs() {
    return Long.parseLong(words.getFirst().toString());
  }

  static Part idempotency(long durationSeconds, long maxSize) {
    return of(
        Kind.XCFGSET,
        Bytes.utf8("IDMP-DURATION"),
        Bytes.utf8(Long.toString(durationSeconds)),
        Bytes.utf8("IDMP-MAXSIZE"),
        Bytes.utf8(Long.toString(maxSize)));
  }

  /// The command that adds it to a key; the list may be changed.
  public List<Bytes> command(Bytes key) {
    List<Bytes> command = new ArrayList<>();
    for (String name : kind.name().split("_", -1)) {
      command.add(Bytes.utf8(name));
    }
    command.add(key);
    command.addAll(words);
    command.addAll(notes);
    return command;
  }
}
