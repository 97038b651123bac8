package io.trivet.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MemoryDiskTest {
  private static final int BYTES = 3 * MemoryDisk.PAGE_BYTES + 100;

  private final SplittableRandom random = new SplittableRandom(1);
  private final MemoryDisk disk = new MemoryDisk();

  @AfterEach
  void free() throws IOException {
    disk.lock().close();
  }

  @Test
  void reusedPagesShowWhatWasWrittenAndZerosElsewhere() throws IOException {
    for (int round = 0; round < 20; round++) {
      byte[] expected = new byte[BYTES];
      try (DiskFile file = disk.create("file")) {
        file.preallocate(BYTES);
        for (int i = 0; i < 3; i++) {
          int at = random.nextInt(BYTES);
          byte[] bytes = randomBytes(random.nextInt(BYTES - at));
          file.writeFully(ByteBuffer.wrap(bytes), at);
          System.arraycopy(bytes, 0, expected, at, bytes.length);
        }
        assertThat(read(file)).isEqualTo(expected);
      }
      disk.delete("file");
    }
    assertThat(disk.usedBytes()).isZero();
  }

  @Test
  void deletedFileStaysUntilItIsClosed() throws IOException {
    byte[] bytes = randomBytes(BYTES);
    try (DiskFile file = disk.create("spare")) {
      file.writeFully(ByteBuffer.wrap(bytes), 0);
      disk.rename("spare", "segment");
      disk.delete("segment");

      assertThatThrownBy(() -> disk.open("segment")).isInstanceOf(NoSuchFileException.class);
      assertThat(read(file)).isEqualTo(bytes);
    }
    assertThat(disk.usedBytes()).isZero();
  }

  @Test
  void closingTheLockFreesOpenFilesToo() throws IOException {
    try (DiskFile file = disk.create("file")) {
      file.writeFully(ByteBuffer.allocate(BYTES), 0);
      disk.lock().close();

      assertThat(disk.usedBytes()).isZero();
      assertThatThrownBy(() -> read(file)).isInstanceOf(ClosedChannelException.class);
    }
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] read(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
    assertThat(file.readFully(bytes, 0)).isEqualTo(bytes.capacity());
    return bytes.array();
  }
}
