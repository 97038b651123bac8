package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;

/// How far a link has delivered the WAL of one shard.
///
/// @param shard 1 without a cluster, so that a conversion keeps the position
/// @param sequence the end of the last delivered frame
/// @param crc of that frame, which identifies the timeline; or [#UNKNOWN_CRC]
/// @param origin where the link began; no transaction was in progress on the shard there
/// @param resume where a new reader starts, to find the drafts and staged values that are still
///   needed
/// @param layout at `resume`
public record ShardPosition(
    int shard,
    long sequence,
    int crc,
    long origin,
    long resume,
    WalLayout layout,
    List<OpenPrepare> prepares) {
  /// Matches any frame.
  public static final int UNKNOWN_CRC = 0;

  /// A prepare record whose finish is yet to be read.
  ///
  /// @param key in the space of the transaction records
  /// @param isDelivered whether its draft went to the target with the decision
  public record OpenPrepare(Bytes key, boolean isDelivered) {}

  /// The position at which a link begins.
  public static ShardPosition startingAt(int shard, long sequence, WalLayout layout) {
    return new ShardPosition(
        numberOf(shard), sequence, UNKNOWN_CRC, sequence, sequence, layout, List.of());
  }

  /// The number that links use for a shard.
  public static int numberOf(int shard) {
    return Math.max(1, shard);
  }

  void write(FieldWriter out) {
    layout.write(out.u32(shard).u64(sequence).u32(crc).u64(origin).u64(resume));
    out.list(prepares, (to, each) -> to.bytes(each.key().array()).flag(each.isDelivered()));
  }

  static ShardPosition read(FieldReader<IOException> in) throws IOException {
    return new ShardPosition(
        in.u32(),
        in.u64(),
        in.i32(),
        in.u64(),
        in.u64(),
        WalLayout.read(in),
        in.list(from -> new OpenPrepare(MirrorFields.bytes(from), from.flag())));
  }
}
