package io.trivet.storage.snapshot;

import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/// Tells whether a hash has come twice among more than memory holds: they wait in files, divided by
/// their first byte.
///
/// Threads: one.
final class Fingerprints {

  private static final int PARTS = 256;
  private static final int BUFFER_BYTES = 32 << 10;

  private final Path folder;
  private final ByteBuffer[] buffers = new ByteBuffer[PARTS];

  /// @param folder is made here, and deleted by [#areDistinct]
  Fingerprints(Path folder) throws IOException {
    this.folder = Files.createDirectory(folder);
    Arrays.setAll(buffers, _ -> ByteBuffer.allocate(BUFFER_BYTES));
  }

  @SuppressWarnings("ByteBufferBackingArray") // allocated here
  void add(long hash) throws IOException {
    int part = (int) (hash >>> (Long.SIZE - Byte.SIZE));
    ByteBuffer buffer = buffers[part].putLong(hash);
    if (!buffer.hasRemaining()) {
      Files.write(file(part), buffer.array(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      buffer.clear();
    }
  }

  /// Once, after the last was added.
  boolean areDistinct() throws IOException {
    boolean areDistinct = true;
    for (int part = 0; part < PARTS && areDistinct; part++) {
      long[] hashes = hashes(part);
      Arrays.sort(hashes);
      for (int i = 1; i < hashes.length; i++) {
        areDistinct &= hashes[i] != hashes[i - 1];
      }
    }
    RealDisk.deleteAt(folder);
    return areDistinct;
  }

  private long[] hashes(int part) throws IOException {
    byte[] written = Files.exists(file(part)) ? Files.readAllBytes(file(part)) : new byte[0];
    int first = written.length / Long.BYTES;
    long[] hashes = new long[first + buffers[part].position() / Long.BYTES];
    ByteBuffer.wrap(written).asLongBuffer().get(hashes, 0, first);
    buffers[part].flip().asLongBuffer().get(hashes, first, hashes.length - first);
    return hashes;
  }

  private Path file(int part) {
    return folder.resolve(Integer.toString(part));
  }
}
