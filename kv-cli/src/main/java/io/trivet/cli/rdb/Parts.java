package io.trivet.cli.rdb;

import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.StreamSink;
import io.trivet.server.rdb.ValueReader;
import io.trivet.server.rdb.ValueSink;
import io.trivet.storage.value.Bytes;
import java.io.IOException;

/// The sink of an import, which turns each element of a value into a [Part].
public final class Parts implements ValueSink {
  private static final int STRING_PART_BYTES = 512 << 10;

  private final int type;
  private final Part.Sink sink;

  private Parts(int type, Part.Sink sink) {
    this.type = type;
    this.sink = sink;
  }

  /// Gives the parts of a value to a sink; one that is foreign has none.
  public static void of(Value value, Part.Sink sink) throws IOException {
    switch (value) {
      case Value.Text(Bytes text) -> {
        int from = 0;
        do {
          int to = (int) Math.min(text.length(), (long) from + STRING_PART_BYTES);
          sink.take(Part.of(Part.Kind.APPEND, text.slice(from, to)));
          from = to;
        } while (from < text.length());
      }
      case Value.Payload(Bytes payload) -> {
        RedisInput input = new RedisInput(payload.array(), payload.length());
        read(input.octet(), input, sink);
      }
      case Value.Large large -> large.parts().forEach(sink);
      case Value.Foreign _ -> {}
    }
  }

  /// The same for the value of this type that comes next.
  static void read(int type, RedisInput input, Part.Sink sink) throws IOException {
    try {
      if (type == RdbType.STRING) {
        of(new Value.Text(input.reader().string()), sink);
      } else {
        ValueReader.read(type, input.reader(), new Parts(type, sink));
      }
    } catch (MalformedRdbException e) {
      throw input.damage(e);
    }
  }

  @Override
  public void listElement(Bytes element) throws IOException {
    sink.take(Part.of(Part.Kind.RPUSH, element));
  }

  @Override
  public void setMember(Bytes member) throws IOException {
    sink.take(Part.of(Part.Kind.SADD, member));
  }

  @Override
  public void scoredMember(Bytes member, double score) throws IOException {
    if (Double.isNaN(score)) {
      throw new DamagedInputException("a score that is not a number");
    }
    sink.take(Part.member(member, score));
  }

  @Override
  public void field(Bytes name, Bytes value) throws IOException {
    Part.field(name, value, SnapshotReader.NEVER, sink);
  }

  @Override
  public void expiringField(Bytes name, Bytes value, long expiresAtMs) throws IOException {
    Part.field(name, value, expiresAtMs == SnapshotReader.NEVER ? 1 : expiresAtMs, sink);
  }

  @Override
  public StreamSink stream() throws IOException {
    return StreamParts.begin(type, sink);
  }
}
