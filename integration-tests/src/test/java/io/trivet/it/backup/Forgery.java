package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/// A backup that is wrong although all its checksums are right, as a fault before them would make
/// it.
final class Forgery {
  private Forgery() {}

  /// Changes a value in the log of the only backup, in the frame that has it.
  static void changeValue(Repository repository, String value) throws IOException {
    BackupManifest backup = repository.backups().getFirst();
    BackupManifest.Shard shard = backup.shards().getFirst();
    byte[] log = repository.read(shard.log()).readAllBytes();
    int valueAt = new String(log, StandardCharsets.ISO_8859_1).indexOf(value);
    assertThat(valueAt).as("the value in the backup's log").isPositive();
    log[valueAt]++;
    seal(ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN));
    Chunk chunk = Chunk.of(log);
    repository.put(chunk, log);
    BackupManifest.Shard forged =
        new BackupManifest.Shard(
            0, shard.image(), shard.files(), List.of(chunk), shard.sequence(), shard.last(), null);
    repository.commit(
        new BackupManifest(
            backup.id(), backup.origin(), backup.timeMs(), "", true, List.of(forged)));
  }

  private static void seal(ByteBuffer frames) {
    for (int at = 0; at < frames.limit(); ) {
      int length = frames.getInt(at + FrameDescriptor.LENGTH_AT);
      CRC32C crc = new CRC32C();
      crc.update(
          frames.slice(at + FrameDescriptor.HEADER_BYTES, length - FrameDescriptor.HEADER_BYTES));
      crc.update(frames.slice(at, FrameDescriptor.CRC_AT));
      frames.putInt(at + FrameDescriptor.CRC_AT, (int) crc.getValue());
      at += length;
    }
  }
}
