package io.trivet.server.backup;

import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectType;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.log.PrunedException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.memory.Native;
import io.trivet.storage.repository.ArchivedSplit;
import io.trivet.storage.repository.FrameMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes the bytes of a primary's log in pieces of any size, also within a frame.
///
/// It reads only while no newer epoch has begun in the log, so never a frame of a successor, and
/// never beside a cut of the log or its end.
///
/// Threads: one.
public final class LogTap implements AutoCloseable {
  private static final int BATCH_BYTES = 256 << 10;

  private final Storage storage;
  private final int epoch;
  private final LogReader reader;
  private ByteBuffer batch = ByteBuffer.allocate(0);
  private int nextFrameAt;
  private @Nullable FrameMark last;
  private final List<ArchivedSplit> splits = new ArrayList<>();

  /// @param from the end of a frame, or where the log begins
  public LogTap(Storage storage, int epoch, long from) {
    this.storage = storage;
    this.epoch = epoch;
    this.reader = storage.log().reader(from, BATCH_BYTES);
  }

  /// The frame that ends at a sequence; null if the log has none there, or no more.
  public static @Nullable FrameMark frameEndingAt(Storage storage, int epoch, long sequence)
      throws IOException {
    long from = storage.log().segmentStart(sequence - 1);
    if (from < 0 || sequence > storage.log().publishedSequence()) {
      return null;
    }
    try (LogTap tap = new LogTap(storage, epoch, from)) {
      ByteBuffer passed = ByteBuffer.allocate(BATCH_BYTES);
      do {
        tap.fill(passed.clear(), sequence);
      } while (!passed.hasRemaining());
      return tap.position() == sequence ? tap.last : null;
    } catch (PrunedException e) {
      return null;
    }
  }

  /// Up to where bytes were taken.
  public long position() {
    return reader.position() - batch.remaining();
  }

  /// The last frame that was taken to its end; null before the first.
  @Nullable FrameMark last() {
    return last;
  }

  /// The splits in the frames that were taken to their end since the last call; without their base.
  List<ArchivedSplit> takeSplits() {
    List<ArchivedSplit> taken = List.copyOf(splits);
    splits.clear();
    return taken;
  }

  /// The next bytes below `limit`, the end of a frame; none only if the limit is reached.
  public byte[] take(long limit, int mostBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(limit - position(), 0, mostBytes));
    fill(bytes, limit);
    if (bytes.hasRemaining()) {
      throw new IOException("the WAL ends at sequence %d, before %d".formatted(position(), limit));
    }
    return bytes.array();
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }

  private void fill(ByteBuffer target, long limit) throws IOException {
    int before = -1;
    while (target.hasRemaining() && target.position() > before) {
      before = target.position();
      storage.whileLogStands(() -> copy(target, limit));
    }
  }

  private void copy(ByteBuffer target, long limit) throws IOException {
    GroupLog log = storage.log();
    if (log.lastEpoch() != epoch || log.appendedSequence() < reader.position()) {
      throw new IOException("this member is not the primary any more");
    }
    if (!batch.hasRemaining()) {
      int bytes = reader.read(limit);
      batch = Native.view(reader.address(), bytes);
      nextFrameAt = 0;
    }
    int bytes = Math.min(target.remaining(), batch.remaining());
    target.put(batch.slice(batch.position(), bytes));
    batch.position(batch.position() + bytes);
    noteLastFrame();
  }

  private void noteLastFrame() {
    int lastAt = -1;
    while (nextFrameAt < batch.position()) {
      int length = FrameDescriptor.length(reader.address() + nextFrameAt);
      if (nextFrameAt + length > batch.position()) {
        break;
      }
      noteSplit(nextFrameAt, length);
      lastAt = nextFrameAt;
      nextFrameAt += length;
    }
    if (lastAt >= 0) {
      last = FrameMark.of(batch.slice(lastAt, FrameDescriptor.HEADER_BYTES));
    }
  }

  private void noteSplit(int frameAt, int length) {
    long payload = reader.address() + frameAt + FrameDescriptor.HEADER_BYTES;
    int bytes = length - FrameDescriptor.HEADER_BYTES;
    if (bytes > 0
        && EffectType.isKeepSlots(Native.getByte(payload))
        && new EffectDecoder(Native.view(payload, bytes)).next()
            instanceof EffectRecord.KeepSlots keep
        && keep.split() != null) {
      FrameMark frame = FrameMark.of(batch.slice(frameAt, FrameDescriptor.HEADER_BYTES));
      splits.add(new ArchivedSplit(keep.split(), frame, null));
    }
  }
}
