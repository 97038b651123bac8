package io.trivet.cli.rdb;

import io.trivet.server.rdb.ForeignData;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.ValueReader;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.Objects;

/// Cuts the next value out of a snapshot. Layouts up to those of Redis 7.4 pass as they are, for
/// RESTORE reads them; newer ones are rewritten into these unless that would lose something. Of a
/// [Value.Large] only the position is kept.
final class ValueCutter {
  /// Types count up from 0, and opcodes down from 255.
  private static final int FIRST_OPCODE = 200;

  private final RedisInput input;
  private final RdbVersion version;
  private final RdbReader reader;

  ValueCutter(RedisInput input, RdbVersion version) {
    this.input = input;
    this.version = version;
    reader = input.reader();
  }

  /// Fails unless a byte that was just read is a value type of this version's dialect.
  void requireKnown(int type) throws DamagedInputException {
    if (!version.hasType(type)) {
      throw new DamagedInputException(
          "unknown %s %d at byte %d, in %s: the data is from an unsupported server, or corrupt"
              .formatted(
                  type >= FIRST_OPCODE ? "opcode" : "value type",
                  type,
                  input.position() - 1,
                  version.text()));
    }
  }

  /// The value of a type that has passed [#requireKnown].
  Value cut(int type) throws IOException {
    return switch (type) {
      case RdbType.STRING -> new Value.Text(reader.string());
      case RdbType.MODULE ->
          new Value.Foreign("a module's type, " + new ForeignData(input).skipModule());
      case RdbType.ARRAY -> {
        new ForeignData(input).skipArray();
        yield new Value.Foreign("an array");
      }
      default -> collection(type, Objects.requireNonNull(RdbType.valueType(type)));
    };
  }

  private Value collection(int type, ValueType valueType) throws IOException {
    boolean isStream = valueType == ValueType.STREAM;
    long start = input.position();
    RdbReader skipping = RdbReader.skipping(input);
    SkippedValue skipped = new SkippedValue(type, input);
    input.keep(isStream ? RedisInput.MOST_BYTES : Value.Large.THRESHOLD_BYTES);
    ValueReader.read(type, skipping, skipped);
    byte[] kept = input.takeKept(1, PayloadFooter.BYTES);
    if (kept != null && (isStream || skipping.skippedBytes() <= Value.Large.THRESHOLD_BYTES)) {
      return skipped.toPayload(kept);
    }
    if (isStream) {
      return new Value.Foreign(
          "more than %d bytes: raise the heap with KV_JAVA_OPTS=-Xmx"
              .formatted(RedisInput.MOST_BYTES));
    }
    return new Value.Large(
        valueType,
        RdbType.hasFieldTimes(type),
        sink -> {
          try (RedisInput again = input.reopen(start)) {
            Parts.read(type, again, sink);
          }
        });
  }
}
