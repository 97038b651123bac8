package io.trivet.server.receipt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// The newest two generations of receipt chunks at a standby. Each chunk links to the previous one
/// of its connection.
///
/// ```
/// stored chunk = previous 8 | length 4 | receipts               see ConnectionReceipts
/// ```
///
/// Threads: one at a time.
final class StoredChunks {
  /// The link to no chunk.
  static final long NONE = -1;

  /// About 45,000 writes with short replies.
  private static final int GENERATION_BYTES = 1 << 20;

  private static final int LINK_BYTES = Long.BYTES + Integer.BYTES;

  private ByteBuf older = Unpooled.buffer(0);
  private ByteBuf newer = Unpooled.buffer(0);

  /// How many bytes were ever stored before [#newer]. Links count the same way.
  private long newerStart;

  /// Prepares [#add], and returns whether the older generation was dropped for it.
  boolean makeRoom(int length) {
    if (newer.writerIndex() + LINK_BYTES + length <= GENERATION_BYTES) {
      return false;
    }
    ByteBuf reused = older.clear();
    newerStart += newer.writerIndex();
    older = newer;
    newer = reused;
    return true;
  }

  /// Reads `length` bytes of receipts into a chunk, and returns the link to it.
  long add(long previous, ByteBuf in, int length) {
    long link = newerStart + newer.writerIndex();
    newer.writeLong(previous).writeInt(length).writeBytes(in, length);
    return link;
  }

  /// The receipts of a chunk and of its stored predecessors, valid until the next change.
  List<ByteBuf> newestFirst(long link) {
    List<ByteBuf> chunks = new ArrayList<>();
    long olderStart = newerStart - older.writerIndex();
    for (long at = link; at >= olderStart; ) {
      ByteBuf in =
          at >= newerStart
              ? newer.duplicate().readerIndex((int) (at - newerStart))
              : older.duplicate().readerIndex((int) (at - olderStart));
      at = in.readLong();
      chunks.add(in.readSlice(in.readInt()));
    }
    return chunks;
  }
}
