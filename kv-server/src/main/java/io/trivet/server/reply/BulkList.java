package io.trivet.server.reply;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.BytesVisitor;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The elements that a collection shows, kept as both protocols send them: `$length CR LF bytes CR
/// LF`, many in one block. They cost no object each. Who reads them as a list, as a script does,
/// goes from the first to the last.
///
/// Threads: one.
public final class BulkList extends AbstractList<Bytes> implements BytesVisitor {

  /// Of blocks for several elements; a long one has its own.
  private static final int FIRST_BLOCK_BYTES = 512;

  private static final int BLOCK_BYTES = 16 << 10;
  private static final int LONG_BYTES = BLOCK_BYTES / 8;

  /// Around an element, at most.
  private static final int FRAME_BYTES = 15;

  private final List<Block> full = new ArrayList<>(0);
  private final ReplySize size;
  private final int expected;
  private byte[] block = Bytes.EMPTY.array();
  private int used;
  private long heldBytes;
  private int count;

  /// Where the element lies that follows the one read last.
  private int readIndex;

  private int readBlock;
  private int readAt;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Block(byte[] bytes, int used) {}

  BulkList(ReplySize size, int expected) {
    this.size = size;
    this.expected = expected;
  }

  /// Adds an element.
  ///
  /// @throws CommandError if it is one too many
  @Override
  public void visit(byte[] array, int from, int to) {
    int length = to - from;
    size.add(length);
    if (block.length - used < length + FRAME_BYTES) {
      addBlock(length + FRAME_BYTES);
    }
    block[used] = '$';
    int at = endLine(Int64Text.format(length, block, used + 1));
    System.arraycopy(array, from, block, at, length);
    used = endLine(at + length);
    count++;
  }

  /// Shows the bytes to be sent, in some pieces.
  public void forEachBlock(BytesVisitor visitor) {
    for (Block each : full) {
      visitor.visit(each.bytes, 0, each.used);
    }
    visitor.visit(block, 0, used);
  }

  /// What it takes of the heap, or would as a list if that is more.
  long countedBytes() {
    return Math.max(size.bytes(), heldBytes);
  }

  @Override
  public int size() {
    return count;
  }

  @Override
  public Bytes get(int index) {
    if (Objects.checkIndex(index, count) < readIndex) {
      readIndex = 0;
      readBlock = 0;
      readAt = 0;
    }
    Bytes element = read();
    while (readIndex <= index) {
      element = read();
    }
    return element;
  }

  private Bytes read() {
    if (readBlock < full.size() && readAt == full.get(readBlock).used) {
      readBlock++;
      readAt = 0;
    }
    byte[] bytes = readBlock < full.size() ? full.get(readBlock).bytes : block;
    int length = 0;
    int at = readAt + 1;
    for (; bytes[at] != '\r'; at++) {
      length = 10 * length + bytes[at] - '0';
    }
    readAt = at + length + 4;
    readIndex++;
    return Bytes.copyOf(bytes, at + 2, at + 2 + length);
  }

  /// With room for the rest too, should they be as long. They may be far shorter: so for no more
  /// than is there already.
  private void addBlock(int bytes) {
    if (used > 0) {
      full.add(new Block(block, used));
    }
    long wanted = bytes > LONG_BYTES ? bytes : (long) bytes * (expected - count);
    int most = Math.clamp(size.bytes(), FIRST_BLOCK_BYTES, BLOCK_BYTES);
    block = new byte[Math.max(bytes, (int) Math.min(wanted, most))];
    heldBytes += block.length;
    used = 0;
  }

  private int endLine(int at) {
    block[at] = '\r';
    block[at + 1] = '\n';
    return at + 2;
  }
}
