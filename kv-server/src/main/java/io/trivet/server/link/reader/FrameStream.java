package io.trivet.server.link.reader;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.MirrorConnection;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The frames of one shard, read with pipelined requests. It holds one reply, or one frame if that
/// is larger.
final class FrameStream implements Closeable {
  private static final int PIPELINED_READS = 4;

  /// A decoded frame.
  record Frame(FrameMark mark, List<EffectRecord> effects) {}

  private final MirrorConnection connection;
  private final LinkRequest.Read first;
  private final LongSupplier ticks;
  private final Deque<Long> sentTicks = new ArrayDeque<>();
  private final CRC32C crc = new CRC32C();
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private @Nullable Frame head;
  private long sequence;
  private long timeMs;
  private long endTimeMs;
  private long receivedTick;
  private long completeTick;

  /// Takes ownership of the connection.
  ///
  /// @param ticks counts up with each call, and orders the requests and replies of all shards
  FrameStream(MirrorConnection connection, LinkRequest.Read first, LongSupplier ticks) {
    this.connection = connection;
    this.first = first;
    this.ticks = ticks;
    this.sequence = first.sequence();
  }

  /// Sends requests until the pipeline is full.
  void request() throws IOException {
    while (sentTicks.size() < PIPELINED_READS) {
      connection.send(
          sentTicks.isEmpty()
              ? first
              : new LinkRequest.Read(first.link(), first.epoch(), LinkRequest.Read.CONTINUE, 0));
      sentTicks.add(ticks.getAsLong());
    }
  }

  /// Waits for the next reply; only while there is no [#head].
  void receive() throws IOException {
    List<Bytes> reply = connection.receive();
    long sentTick = sentTicks.remove();
    receivedTick = ticks.getAsLong();
    request();
    append(reply.getFirst().array());
    timeMs = Math.max(timeMs, endTimeMs);
    endTimeMs = Long.parseLong(reply.getLast().toString());
    if (isCaughtUp()) {
      completeTick = sentTick;
    }
  }

  /// Earlier effects may still refer to the buffer, so nothing in it is overwritten.
  private void append(byte[] bytes) {
    if (!buffer.hasRemaining()) {
      buffer = ByteBuffer.wrap(bytes);
      return;
    }
    if (buffer.capacity() - buffer.limit() < bytes.length) {
      buffer = ByteBuffer.allocate(nextLength() + bytes.length).put(buffer).flip();
    }
    int end = buffer.limit();
    buffer.limit(end + bytes.length).put(end, bytes);
  }

  private int nextLength() {
    return buffer.remaining() < FrameDescriptor.HEADER_BYTES
        ? FrameDescriptor.HEADER_BYTES
        : Math.clamp(
            Integer.reverseBytes(buffer.getInt(buffer.position() + FrameDescriptor.LENGTH_AT)),
            FrameDescriptor.HEADER_BYTES,
            FrameDescriptor.MAX_BYTES);
  }

  /// The next frame; null if it has not arrived completely.
  @Nullable Frame head() throws IOException {
    if (head == null && buffer.remaining() >= nextLength()) {
      head = decode(nextLength() - FrameDescriptor.HEADER_BYTES);
    }
    return head;
  }

  private Frame decode(int payloadBytes) throws IOException {
    FrameMark mark = FrameMark.of(buffer);
    int payloadAt = buffer.position() + FrameDescriptor.HEADER_BYTES;
    crc.reset();
    crc.update(buffer.array(), payloadAt, payloadBytes);
    crc.update(buffer.array(), buffer.position(), FrameDescriptor.CRC_AT);
    if (mark.start() != sequence || (int) crc.getValue() != mark.crc()) {
      throw new IOException("the frame at sequence " + sequence + " was corrupted in transit");
    }
    buffer.position(payloadAt + payloadBytes);
    try {
      return new Frame(mark, EffectDecoder.decode(buffer.slice(payloadAt, payloadBytes)));
    } catch (CorruptEffectException e) {
      throw new BrokenLinkException(
          "cannot read a frame: "
              + e.getMessage()
              + ". Upgrade the runner to the source's release");
    }
  }

  /// Removes the [#head].
  Frame take() {
    Frame taken = Objects.requireNonNull(head);
    head = null;
    sequence = taken.mark.sequence();
    timeMs = taken.mark.timeMs();
    return taken;
  }

  /// The end of the last frame that was taken.
  long sequence() {
    return sequence;
  }

  /// No frame that is yet to be taken is older, by the primary's clock.
  long timeMs() throws IOException {
    Frame next = head();
    return next != null ? next.mark.timeMs() : Math.max(timeMs, endTimeMs);
  }

  /// Whether the last reply reached the end of the WAL.
  boolean isCaughtUp() {
    return endTimeMs != 0;
  }

  /// When the last reply arrived.
  long receivedTick() {
    return receivedTick;
  }

  /// Whether it has received every frame that was appended before another stream's head.
  boolean hasAllBefore(FrameStream other) {
    return completeTick > other.receivedTick;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
