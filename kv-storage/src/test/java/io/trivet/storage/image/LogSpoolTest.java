package io.trivet.storage.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.disk.SimFault;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.memory.Native;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What a spool reports as durable is read back after any crash (I8).
final class LogSpoolTest {
  private static final long REDO = 1_000;
  private static final int FILE_BYTES = 150;
  private static final List<byte[]> FRAMES = frames(1, 3, 40, 2, 2, 9, 1, 30);

  private SimDisk disk = new SimDisk(new SplittableRandom(1));
  private long reported;

  @Test
  void resumesAfterACrashAtEveryCall() throws IOException {
    spoolAll();
    long calls = disk.calls();
    int resumed = 0;
    for (int trial = 0; trial < 4 * calls; trial++) {
      disk = new SimDisk(new SplittableRandom(trial));
      reported = REDO;
      disk.failAt(trial / 4, SimFault.CRASH);
      assertThatThrownBy(this::spoolAll).isInstanceOf(SimCrash.class);
      if (trial % 4 == 0) {
        disk.crashProcess();
      } else {
        disk.losePower(new SplittableRandom(trial));
      }
      resumed += reported > REDO ? 1 : 0;

      spoolAll();
      disk.losePower();

      assertThat(readAll()).isEqualTo(allBytes());
    }
    assertThat(resumed).isPositive();
  }

  @Test
  void refusesBytesThatLeaveAGap() throws IOException {
    try (LogSpool spool = open()) {
      assertThatThrownBy(() -> spool.append(REDO + 1, ByteBuffer.allocate(1), true))
          .isInstanceOf(CorruptImageException.class);
    }
  }

  @Test
  void resumesBeforeAFileThatIsGone() throws IOException {
    spoolAll();
    SpoolFile second = SpoolFile.in(disk).get(1);
    disk.delete(second.name());

    assertThatThrownBy(this::readAll).hasMessageContaining("missing");
    try (LogSpool spool = open()) {
      assertThat(spool.durableSequence()).isEqualTo(second.startSequence());
    }
    assertThat(SpoolFile.in(disk)).hasSize(1);
  }

  @Test
  void readsNoFrameWithAFlippedBit() throws IOException {
    spoolAll();
    SpoolFile first = SpoolFile.in(disk).getFirst();
    for (int at = 0; at < first.endSequence() - REDO; at++) {
      disk.rot(first.name(), at, 4);
      assertThatThrownBy(this::readAll).isInstanceOf(CorruptImageException.class);
      disk.rot(first.name(), at, 4);
    }
  }

  private LogSpool open() throws IOException {
    return LogSpool.open(disk, REDO, FILE_BYTES, () -> true);
  }

  /// Appends the frames that the spool lacks, each in two parts.
  private void spoolAll() throws IOException {
    LogSpool spool = open();
    long from = spool.durableSequence();
    assertThat(from).isGreaterThanOrEqualTo(reported);
    long at = REDO;
    for (byte[] frame : FRAMES) {
      if (at >= from) {
        spool.append(at, ByteBuffer.wrap(frame, 0, 9), false);
        spool.append(at + 9, ByteBuffer.wrap(frame, 9, frame.length - 9), true);
        reported = spool.durableSequence();
      }
      at += frame.length;
    }
    spool.seal();
  }

  private byte[] readAll() throws IOException {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    SpooledLog log = new SpooledLog(disk.copy(new SplittableRandom(0)));
    while (!log.isEmpty()) {
      log.read(REDO + read.size(), (address, bytes) -> read.writeBytes(copy(address, bytes)));
      log.deleteUpTo(REDO + read.size());
    }
    return read.toByteArray();
  }

  private static byte[] allBytes() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    FRAMES.forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static List<byte[]> frames(int... payloadLongs) {
    List<byte[]> frames = new ArrayList<>();
    long at = REDO;
    try (FrameWriter frame = new FrameWriter()) {
      for (int longs : payloadLongs) {
        frame.begin(longs * Long.BYTES);
        LongStream.range(0, longs).forEach(frame::putLong);
        frame.sum();
        frame.seal(at, 1, 0, at);
        frames.add(copy(frame.address(), frame.frameBytes()));
        at += frame.frameBytes();
      }
    }
    return frames;
  }

  private static byte[] copy(long address, int bytes) {
    byte[] copy = new byte[bytes];
    Native.copyOut(address, copy, 0, bytes);
    return copy;
  }
}
