package io.trivet.raft.jraft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/// What a disk or an operator does to one file.
enum FileFault {
  FLIPPED_BIT,
  ZEROED_SECTOR,
  TRUNCATION,
  DELETION,
  /// The file opens, and reading it fails with EIO.
  BAD_SECTOR;

  private static final int SECTOR_BYTES = 512;

  /// A regular file whose first byte Linux refuses with EIO, because address 0 is not mapped.
  private static final Path UNREADABLE = Path.of("/proc/self/mem");

  /// Whether the result depends on the place.
  boolean isRandom() {
    return this != DELETION && this != BAD_SECTOR;
  }

  /// Changes a file that is not empty, at a random place.
  void inject(Path file, RandomGenerator random) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(bytes.length);
    switch (this) {
      case FLIPPED_BIT -> {
        bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, bytes);
      }
      case ZEROED_SECTOR -> {
        int from = at - at % SECTOR_BYTES;
        Arrays.fill(bytes, from, Math.min(bytes.length, from + SECTOR_BYTES), (byte) 0);
        Files.write(file, bytes);
      }
      case TRUNCATION -> Files.write(file, Arrays.copyOf(bytes, at));
      case DELETION -> Files.delete(file);
      case BAD_SECTOR -> {
        Files.delete(file);
        Files.createSymbolicLink(file, UNREADABLE);
      }
    }
  }
}
