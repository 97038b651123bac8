package io.trivet.storage.repository;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The frames of a log, as long as they belong to a moment. Their CRCs are for who replays them.
///
/// Threads: one.
final class FramesUntil implements PieceStream.Source {
  private static final int PIECE_BYTES = 1 << 20;

  private final InputStream log;
  private final Moment moment;
  private long sequence;
  private long bodyBytes;
  private boolean isOver;

  /// @param log from the frame on that begins at `from`
  FramesUntil(InputStream log, long from, Moment moment) {
    this.log = log;
    this.sequence = from;
    this.moment = moment;
  }

  @Override
  public @Nullable ByteBuffer next() throws IOException {
    if (bodyBytes > 0) {
      int bytes = (int) Math.min(bodyBytes, PIECE_BYTES);
      bodyBytes -= bytes;
      return whole(log.readNBytes(bytes), bytes);
    }
    isOver |= moment instanceof Moment.AtSequence(long last) && sequence >= last;
    byte[] read = isOver ? new byte[0] : log.readNBytes(FrameDescriptor.HEADER_BYTES);
    if (read.length == 0) {
      return null;
    }
    ByteBuffer header = whole(read, FrameDescriptor.HEADER_BYTES);
    FrameMark frame = FrameMark.of(header);
    if (frame.start() != sequence || frame.sequence() < sequence + read.length) {
      throw new RepositoryException("the archive has no frame at sequence %d", sequence);
    }
    if (!moment.takes(frame)) {
      isOver = true;
      return null;
    }
    bodyBytes = frame.sequence() - sequence - read.length;
    sequence = frame.sequence();
    return header;
  }

  private ByteBuffer whole(byte[] read, int bytes) throws RepositoryException {
    if (read.length < bytes) {
      throw new RepositoryException("the archive ends within a frame, near sequence %d", sequence);
    }
    return ByteBuffer.wrap(read);
  }
}
