package io.trivet.raft;

/// A [ShardState] on its own, as a primary reports it to the map's leader. The layout is
/// [ShardCodec]'s.
public final class ShardStateCodec {
  private ShardStateCodec() {}

  /// The bytes of a state.
  public static byte[] encode(ShardState state) {
    FieldWriter fields = new FieldWriter();
    ShardCodec.writeState(fields, state);
    return fields.toBytes();
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedConfigException if it did not
  public static ShardState decode(byte[] bytes) throws MalformedConfigException {
    FieldReader fields = new FieldReader(bytes);
    try {
      ShardState state = ShardCodec.readState(fields);
      fields.end();
      return state;
    } catch (IllegalArgumentException e) {
      throw fields.malformed("an invalid shard state: " + e.getMessage());
    }
  }
}
