package io.trivet.server.link.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.link.KeyOwnership;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.MirrorConnection;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.WalLayout;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangeReaderTest {
  private static final int FRAME_BYTES = FrameDescriptor.HEADER_BYTES + 6;

  @TempDir private Path scratch;

  /// Shard 1 waits for a frame that shard 2 only replays, and shard 2's next frame for shard 1.
  @Test
  void dependencyOnAReplayedFrameIsMet() throws IOException {
    LinkDefinition definition =
        new LinkDefinition(
            "dr", LinkDefinition.Kind.MIRROR, KeyScope.ALL, 0, LinkDefinition.Feed.NONE);
    LinkState link =
        LinkState.begin(
            definition, LinkRole.OWNER, new LinkState.Epoch(1, 0, false), SourcePosition.NONE);
    try (ChangeReader reader =
        new ChangeReader(
            link, Map.of(1, () -> new Wal(2, 0, 1), 2, () -> new Wal(1, 0, 2)), scratch)) {
      reader.start(new SourcePosition(1, List.of(afterFirstFrame(1), afterFirstFrame(2))), 0);

      for (int i = 0; i < 20; i++) {
        assertThat(reader.poll()).isNull();
        reader.receive();
      }

      assertThat(reader.position().shards())
          .extracting(ShardPosition::sequence)
          .containsOnly(2L * FRAME_BYTES);
    }
  }

  private static ShardPosition afterFirstFrame(int shard) {
    return new ShardPosition(
        shard,
        FRAME_BYTES,
        ShardPosition.UNKNOWN_CRC,
        0,
        0,
        WalLayout.of(KeyOwnership.ALL, List.of(0)),
        List.of());
  }

  /// Sends all its frames in the first reply.
  private static final class Wal implements MirrorConnection {
    private Bytes unsent;

    /// @param needed for each frame, on how many of the other shard it depends
    Wal(int otherShard, int... needed) {
      ByteBuffer out =
          ByteBuffer.allocate(needed.length * FRAME_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      for (int frames : needed) {
        int start = out.position();
        byte[] dependsOn = {27, 0, 0, (byte) otherShard, 1, (byte) (frames * FRAME_BYTES)};
        out.putLong(0x0101B7).putInt(FRAME_BYTES).putInt(-1).putLong(start).putInt(1);
        CRC32C crc = new CRC32C();
        crc.update(dependsOn);
        crc.update(out.array(), start, FrameDescriptor.CRC_AT);
        out.putInt((int) crc.getValue()).put(dependsOn);
      }
      unsent = Bytes.of(out.array());
    }

    @Override
    public void send(LinkRequest request) {}

    @Override
    public List<Bytes> receive() {
      Bytes frames = unsent;
      unsent = Bytes.EMPTY;
      return List.of(frames, Bytes.utf8("2"));
    }

    @Override
    public void close() {}
  }
}
