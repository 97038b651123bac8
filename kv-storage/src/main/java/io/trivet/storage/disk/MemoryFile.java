package io.trivet.storage.disk;

import static io.trivet.storage.disk.MemoryDisk.PAGE_BYTES;

import io.trivet.storage.memory.Native;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// The bytes of one file of a [MemoryDisk]. As in a file system, they stay while the file has a
/// name or is open.
///
/// Threads: any.
///
/// Invariants: the pages hold the bytes `[0, writtenBytes)`; the rest of the file reads as zeros.
final class MemoryFile {

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final MemoryDisk disk;
  private final long inode;

  // Guarded by this.
  private final List<Long> pages = new ArrayList<>();
  private long writtenBytes;
  private long size;
  private int references = 1; // its name, and each handle

  MemoryFile(MemoryDisk disk, long inode) {
    this.disk = disk;
    this.inode = inode;
  }

  long inode() {
    return inode;
  }

  /// @throws NoSuchFileException if it was freed meanwhile
  synchronized DiskFile open(String name) throws NoSuchFileException {
    if (references == 0) {
      throw new NoSuchFileException(disk.describe(name));
    }
    references++;
    return new Handle(name);
  }

  /// Its name is gone, or a handle is closed.
  synchronized void release() {
    if (references > 0 && --references == 0) {
      free();
    }
  }

  /// Gives the pages back; handles that are still open fail from now on.
  synchronized void free() {
    references = 0;
    disk.forget(this, pages);
    pages.clear();
  }

  private synchronized int read(ByteBuffer target, long position) throws IOException {
    requireLiving();
    if (position >= size) {
      return -1;
    }
    int bytes = (int) Math.min(Math.min(target.remaining(), restOfPage(position)), size - position);
    if (position >= writtenBytes) {
      target.put(ZEROS, 0, bytes);
      return bytes;
    }
    int written = (int) Math.min(bytes, writtenBytes - position);
    target.put(Native.view(address(position), written));
    return written;
  }

  private synchronized int write(ByteBuffer source, long position) throws IOException {
    requireLiving();
    int bytes = Math.min(source.remaining(), restOfPage(position));
    while (pages.size() <= position / PAGE_BYTES) {
      pages.add(disk.takePage());
    }
    while (writtenBytes < position) {
      long gap = Math.min(position - writtenBytes, restOfPage(writtenBytes));
      Native.fill(address(writtenBytes), gap, (byte) 0);
      writtenBytes += gap;
    }
    Native.view(address(position), bytes).put(0, source, source.position(), bytes);
    source.position(source.position() + bytes);
    writtenBytes = Math.max(writtenBytes, position + bytes);
    size = Math.max(size, writtenBytes);
    return bytes;
  }

  private synchronized void resize(long bytes) {
    size = bytes;
    writtenBytes = Math.min(writtenBytes, bytes);
  }

  private synchronized long size() {
    return size;
  }

  private void requireLiving() throws ClosedChannelException {
    if (references == 0) {
      throw new ClosedChannelException();
    }
  }

  private long address(long position) {
    return pages.get((int) (position / PAGE_BYTES)) + position % PAGE_BYTES;
  }

  private static int restOfPage(long position) {
    return PAGE_BYTES - (int) (position % PAGE_BYTES);
  }

  private final class Handle implements DiskFile {
    private final String name;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Handle(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return MemoryFile.this.read(target, position);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
      return MemoryFile.this.write(source, position);
    }

    @Override
    public long size() {
      return MemoryFile.this.size();
    }

    @Override
    public void truncate(long bytes) {
      resize(Math.min(bytes, size()));
    }

    @Override
    public void preallocate(long bytes) {
      resize(bytes);
      disk.allocated();
    }

    @Override
    public void reserve(long bytes) {
      preallocate(bytes);
    }

    @Override
    public void sync(boolean dataOnly) {}

    @Override
    public void close() {
      if (isClosed.compareAndSet(false, true)) {
        release();
      }
    }
  }
}
