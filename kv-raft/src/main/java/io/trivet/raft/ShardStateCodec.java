package io.trivet.raft;

import io.trivet.raft.field.FieldReader;

/// A [ShardState] on its own, as a primary reports it to the map's leader. The layout is
/// [ShardCodec]'s.
public final class ShardStateCodec {
  private ShardStateCodec() {}

  /// The bytes of a state.
  public static byte[] encode(ShardState state) {
    return ConfigFields.encode(fields -> ShardCodec.writeState(fields, state));
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedConfigException if it did not
  public static ShardState decode(byte[] bytes) throws MalformedConfigException {
    FieldReader<MalformedConfigException> fields = ConfigFields.reader(bytes);
    try {
      ShardState state = ShardCodec.readState(fields);
      fields.requireEnd();
      return state;
    } catch (IllegalArgumentException e) {
      throw fields.malformed("an invalid shard state: " + e.getMessage());
    }
  }
}
