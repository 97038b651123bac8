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

  /// The most of a block for several elements; a long one has its own.
  public static final int BLOCK_BYTES = 16 << 10;

  private static final int FIRST_BLOCK_BYTES = 512;
  private static final int LONG_BYTES = BLOCK_BYTES / 8;

  /// Around an element, at most.
  private static final int FRAME_BYTES = 15;

  private final List<Piece> full = new ArrayList<>(0);
  private final ReplySize size;
  private final int expected;
  private byte[] block;
  private int openFrom; // what the block has from here on is in no piece yet
  private int used;
  private long heldBytes;
  private int count;

  /// Where the element lies that follows the one read last.
  private int readIndex;

  private int readPiece;
  private int readBytes;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Piece(byte[] block, int from, int to) {}

  BulkList(ReplySize size, int expected, byte[] firstBlock) {
    this.block = firstBlock;
    this.size = size;
    this.expected = expected;
  }

  /// Adds an element.
  ///
  /// @throws CommandError if it is one too many
  @Override
  public void visit(byte[] array, int from, int to) {
    int bytes = to - from + FRAME_BYTES;
    size.add(to - from);
    if (bytes <= block.length - used) {
      used = put(array, from, to, block, used);
    } else if (bytes > LONG_BYTES) {
      endPiece();
      byte[] own = allocate(bytes);
      full.add(new Piece(own, 0, put(array, from, to, own, 0)));
    } else {
      endPiece();
      block = allocate(blockBytes(bytes));
      openFrom = 0;
      used = put(array, from, to, block, 0);
    }
    count++;
  }

  /// Shows the bytes to be sent, in some pieces.
  public void forEachPiece(BytesVisitor visitor) {
    for (Piece each : full) {
      visitor.visit(each.block, each.from, each.to);
    }
    visitor.visit(block, openFrom, used);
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
      readPiece = 0;
      readBytes = 0;
    }
    Bytes element = read();
    while (readIndex <= index) {
      element = read();
    }
    return element;
  }

  private Bytes read() {
    Piece piece = piece(readPiece);
    if (piece.from + readBytes == piece.to) {
      piece = piece(++readPiece);
      readBytes = 0;
    }
    int length = 0;
    int at = piece.from + readBytes + 1;
    for (; piece.block[at] != '\r'; at++) {
      length = 10 * length + piece.block[at] - '0';
    }
    readBytes = at + length + 4 - piece.from;
    readIndex++;
    return Bytes.copyOf(piece.block, at + 2, at + 2 + length);
  }

  private Piece piece(int index) {
    return index < full.size() ? full.get(index) : new Piece(block, openFrom, used);
  }

  private void endPiece() {
    if (used > openFrom) {
      full.add(new Piece(block, openFrom, used));
      openFrom = used;
    }
  }

  /// With room for the rest too, should they be as long. They may be far shorter: so for no more
  /// than is there already.
  private int blockBytes(int elementBytes) {
    int most = Math.clamp(size.bytes(), FIRST_BLOCK_BYTES, BLOCK_BYTES);
    return Math.max(elementBytes, (int) Math.min((long) elementBytes * (expected - count), most));
  }

  private byte[] allocate(int bytes) {
    heldBytes += bytes;
    return new byte[bytes];
  }

  /// Returns where the element ends.
  private static int put(byte[] array, int from, int to, byte[] target, int start) {
    target[start] = '$';
    int at = endLine(target, Int64Text.format(to - from, target, start + 1));
    System.arraycopy(array, from, target, at, to - from);
    return endLine(target, at + to - from);
  }

  private static int endLine(byte[] target, int at) {
    target[at] = '\r';
    target[at + 1] = '\n';
    return at + 2;
  }
}
