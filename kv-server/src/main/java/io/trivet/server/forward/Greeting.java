package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.storage.key.PlacementRules;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The first bytes that a node says to the member that is to execute commands for its clients. The
/// answer is the number of the connection among the member's clients, `:17`, a [Welcome], or an
/// error and the end; then both speak as a client and a server do.
///
/// ```
/// | magic 4 | version 1 | protocol 1 | shard 40 |                                   big-endian
/// | first slot 2 | last slot 2 | mode 1 | lost connection 8 | position 8 |       from version 3 on
/// | id of the placement rules 8 |                                                 from version 4 on
/// ```
///
/// The version is the peer version that the talk of the two nodes has settled on. The protocol is
/// that of the replies, 2 or 3; the shard is its id in hexadecimal digits, or zeros for the member
/// that owns the node port. The slots are those that the sender assumes the shard to have; both are
/// 0xFFFF if it assumes none. The mode is 1 for a multiplexed connection ([BatchHeader],
/// [ReplyMarker]) and 0 for plain RESP; others are refused. Between versions: never change, never
/// reuse.
///
/// @param version of all that follows
/// @param shardId whose member is meant
/// @param protocol of the replies
/// @param slots null if none are assumed
/// @param rulesId of the placement rules that the sender has routed by, if it assumes slots
/// @param isMultiplexed only if [#allowsMultiplexing]
/// @param lost whose outcomes the [Welcome] is to report
record Greeting(
    int version,
    String shardId,
    int protocol,
    @Nullable SlotRange slots,
    long rulesId,
    boolean isMultiplexed,
    LostRequests lost) {
  static final int MAGIC = 0x54_52_56_46; // TRVF
  static final int BYTES = 46;

  private static final int ID_BYTES = 40;
  private static final int VERSION_3_BYTES = 21;
  private static final int NO_SLOT = 0xFFFF;

  /// In place of a shard.
  static final String NODE = "0".repeat(ID_BYTES);

  /// Whether a peer of this version understands multiplexed connections.
  static boolean allowsMultiplexing(int version) {
    return version >= PeerVersions.WITH_ROSTER;
  }

  /// Whether a primary answers it with a [Welcome].
  boolean expectsWelcome() {
    return version >= PeerVersions.WITH_ROSTER && !shardId.equals(NODE);
  }

  ByteBuf encode() {
    ByteBuf out =
        Unpooled.buffer(BYTES + VERSION_3_BYTES)
            .writeInt(MAGIC)
            .writeByte(version)
            .writeByte(protocol)
            .writeBytes(shardId.getBytes(StandardCharsets.US_ASCII));
    if (version >= PeerVersions.WITH_ROSTER) {
      out.writeShort(slots == null ? NO_SLOT : slots.first());
      out.writeShort(slots == null ? NO_SLOT : slots.last());
      out.writeBoolean(isMultiplexed);
      out.writeLong(lost.connection()).writeLong(lost.afterPosition());
    }
    if (version >= PeerVersions.WITH_LARGE_REQUESTS) {
      out.writeLong(rulesId);
    }
    return out;
  }

  /// Reads one; null if not all its bytes are there.
  ///
  /// @throws IllegalArgumentException if its slots are no range, or its mode is unknown
  static @Nullable Greeting decode(ByteBuf in) {
    if (in.readableBytes() < BYTES) {
      return null;
    }
    boolean hasSlots = in.getByte(in.readerIndex() + Integer.BYTES) >= PeerVersions.WITH_ROSTER;
    boolean hasRules =
        in.getByte(in.readerIndex() + Integer.BYTES) >= PeerVersions.WITH_LARGE_REQUESTS;
    if (hasSlots && in.readableBytes() < BYTES + VERSION_3_BYTES + (hasRules ? Long.BYTES : 0)) {
      return null;
    }
    in.skipBytes(Integer.BYTES);
    int version = in.readByte();
    int protocol = in.readByte();
    String shardId = in.readCharSequence(ID_BYTES, StandardCharsets.US_ASCII).toString();
    int first = hasSlots ? in.readUnsignedShort() : NO_SLOT;
    int last = hasSlots ? in.readUnsignedShort() : NO_SLOT;
    int mode = hasSlots ? in.readUnsignedByte() : 0;
    if (mode > 1) {
      throw new IllegalArgumentException("unknown mode " + mode);
    }
    LostRequests lost =
        hasSlots ? new LostRequests(in.readLong(), in.readLong()) : LostRequests.NONE;
    boolean assumesNone = first == NO_SLOT && last == NO_SLOT;
    return new Greeting(
        version,
        shardId,
        protocol,
        assumesNone ? null : new SlotRange(first, last),
        hasRules ? in.readLong() : PlacementRules.NONE.id(),
        mode == 1,
        lost);
  }
}
