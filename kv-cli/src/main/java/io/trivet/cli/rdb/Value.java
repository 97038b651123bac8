package io.trivet.cli.rdb;

import io.trivet.server.rdb.ForeignData;
import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.server.rdb.RdbOpcode;
import io.trivet.server.rdb.RdbType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.EOFException;
import java.io.IOException;

/// What a key holds.
public sealed interface Value {
  /// What to tell the operator if [#hasMetadata].
  String METADATA_WARNING = "Metadata that modules attach to keys is not imported";

  /// A string.
  record Text(Bytes bytes) implements Value {}

  /// A collection, as a payload that RESTORE takes.
  record Payload(Bytes bytes) implements Value {}

  /// A list, hash, set or sorted set that is not held in memory. [Parts#of] reads it from its
  /// source each time.
  ///
  /// @param hasFieldTimes whether it is, or may be, a hash with fields that expire
  record Large(ValueType type, boolean hasFieldTimes, Part.Source parts) implements Value {
    /// A collection with more bytes is large: RESTORE needs room for all of it at once.
    public static final int THRESHOLD_BYTES = 1 << 20;
  }

  /// Something for which Trivet has no type.
  ///
  /// @param what for the operator
  record Foreign(String what) implements Value {}

  /// Whether what DUMP has answered begins with a module's metadata, which [#ofDump] skips.
  static boolean hasMetadata(Bytes dump) {
    return (dump.at(0) & 0xFF) == RdbOpcode.KEY_METADATA && !PayloadFooter.version(dump).isValkey();
  }

  /// Whether what DUMP has answered is, or may be, a hash with fields that expire.
  static boolean hasFieldTimes(Bytes dump) {
    return hasMetadata(dump) || RdbType.hasFieldTimes(dump.at(0));
  }

  /// Whether a [Payload], or what DUMP has answered, is a stream.
  static boolean isStream(Bytes dump) throws IOException {
    return hasMetadata(dump)
        ? ofDump(dump) instanceof Payload(Bytes payload) && isStream(payload)
        : RdbType.valueType(dump.at(0)) == ValueType.STREAM;
  }

  /// Reads what DUMP has answered, of any version of Redis or Valkey.
  static Value ofDump(Bytes dump) throws IOException {
    int length = dump.length() - PayloadFooter.BYTES;
    if (length < 1) {
      throw new DamagedInputException("a payload of " + dump.length() + " bytes");
    }
    RedisInput input = new RedisInput(dump.array(), length);
    try {
      ValueCutter cutter = new ValueCutter(input, PayloadFooter.version(dump));
      if (hasMetadata(dump)) {
        input.skip(1);
        new ForeignData(input).skipKeyMetadata();
      }
      int type = input.octet();
      cutter.requireKnown(type);
      return cutter.cut(type);
    } catch (MalformedRdbException e) {
      return new Foreign(String.valueOf(input.damage(e).getMessage()));
    } catch (DamagedInputException | EOFException e) {
      return new Foreign(String.valueOf(e.getMessage()));
    }
  }
}
