package io.trivet.server.failover;

import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReceiver;
import java.io.IOException;
import java.util.stream.LongStream;

/// Frames that mean nothing, for a log that nobody applies.
final class SomeFrames {
  private static final int LONGS = 1_000;

  private SomeFrames() {}

  /// Has a log grow to this sequence at least, in its next epoch; durable on return.
  static void fill(GroupLog log, long sequence) throws IOException {
    try (LogReceiver receiver = log.receiver();
        FrameWriter frame = new FrameWriter()) {
      receiver.beginEpoch(log.lastEpoch() + 1);
      while (receiver.position() < sequence) {
        frame.begin(LONGS * Long.BYTES);
        LongStream.range(0, LONGS).forEach(frame::putLong);
        frame.sum();
        frame.seal(receiver.position(), log.lastEpoch(), 0, receiver.position());
        receiver.append(frame.address(), frame.frameBytes());
        log.flush();
      }
    }
  }
}
