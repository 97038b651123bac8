package io.trivet.storage.repository;

import static io.trivet.storage.frame.FrameDescriptor.HEADER_BYTES;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectRecord.DependsOn;
import io.trivet.storage.effect.EffectSequence;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.frame.FrameBuffer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the dependencies of archived frames. Like a replay, it keeps the frame in native memory
/// and one effect at a time on the heap.
///
/// Threads: one.
final class DependencyReader implements AutoCloseable {
  private static final int PIECE_BYTES = 64 << 10;

  private final InputStream frames;
  private final byte[] piece = new byte[PIECE_BYTES];
  private final FrameBuffer payload = new FrameBuffer(PIECE_BYTES);
  private final StringPutReader put = new StringPutReader();
  private int payloadBytes;

  /// @param frames from [FramesUntil], which throws unless they are whole
  DependencyReader(InputStream frames) {
    this.frames = frames;
  }

  /// Reads the next frame; null at the end.
  @Nullable FrameMark next() throws IOException {
    if (frames.readNBytes(piece, 0, HEADER_BYTES) == 0) {
      return null;
    }
    FrameMark frame = FrameMark.of(ByteBuffer.wrap(piece));
    payloadBytes = (int) (frame.sequence() - frame.start()) - HEADER_BYTES;
    payload.ensureCapacity(payloadBytes);
    ByteBuffer target = payload.range(0, payloadBytes);
    while (target.hasRemaining()) {
      target.put(piece, 0, frames.readNBytes(piece, 0, Math.min(PIECE_BYTES, target.remaining())));
    }
    return frame;
  }

  /// Those of the frame that was read last.
  List<DependsOn> dependencies() {
    if (put.read(payload.address(), payloadBytes)) {
      return List.of();
    }
    List<DependsOn> found = new ArrayList<>();
    try {
      for (EffectRecord effect : new EffectSequence(payload.address(), payloadBytes)) {
        if (effect instanceof DependsOn dependency) {
          found.add(dependency);
        }
      }
    } catch (CorruptEffectException _) {
      // The replay refuses this frame, unless the restore omits it.
    }
    return List.copyOf(found);
  }

  @Override
  public void close() {
    payload.close();
  }
}
