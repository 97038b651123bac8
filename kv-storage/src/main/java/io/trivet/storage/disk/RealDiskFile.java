package io.trivet.storage.disk;

import io.trivet.storage.platform.FileCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// A file of a [RealDisk], over a file channel.
///
/// Threads: as [DiskFile] says; an interrupt that arrives while a thread is inside closes the
/// channel and so fails the file, therefore threads that do I/O are not interrupted.
final class RealDiskFile implements DiskFile {

  private static final int ZEROES_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 1 << 12;
  private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocateDirect(PAGE_BYTES);

  private final Path path;
  private final FileChannel channel;
  private final ByteBuffer zeroPage = ZERO_PAGE.duplicate(); // Threads: the one that appends
  private volatile boolean isReserved;

  RealDiskFile(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  @Override
  public String name() {
    return path.getFileName().toString();
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return channel.read(target, position);
  }

  @Override
  public int write(ByteBuffer source, long position) throws IOException {
    try {
      return channel.write(source, position);
    } catch (IOException e) {
      throw DiskFullException.orSame(e);
    }
  }

  /// Before a part of a page is written, the system reads that page from the disk, if it has
  /// dropped it for other files since the preallocation. So a new last page is written whole first.
  @Override
  public void append(ByteBuffer source, long position, long fileBytes) throws IOException {
    long end = position + source.remaining();
    long lastPage = end & -PAGE_BYTES;
    if (!isReserved && position <= lastPage && lastPage < end) {
      zeroPage.clear().limit((int) Math.min(PAGE_BYTES, fileBytes - lastPage));
      writeFully(zeroPage, lastPage);
    }
    writeFully(source, position);
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void truncate(long bytes) throws IOException {
    channel.truncate(bytes);
  }

  /// Writes zeroes rather than reserving extents: a block that was once written is overwritten in
  /// place, so that a later data sync has no allocation to record.
  @Override
  public void preallocate(long bytes) throws IOException {
    ByteBuffer zeroes = ByteBuffer.allocateDirect((int) Math.min(bytes, ZEROES_BYTES));
    for (long at = 0; at < bytes; ) {
      zeroes.clear().limit((int) Math.min(bytes - at, zeroes.capacity()));
      int length = zeroes.limit();
      writeFully(zeroes, at);
      at += length;
    }
  }

  /// Where that fails, the writes tell why.
  @Override
  public void reserve(long bytes) throws IOException {
    isReserved = FileCalls.allocate(path, bytes) && size() == bytes;
    if (!isReserved) {
      preallocate(bytes);
    }
  }

  @Override
  public void sync(boolean dataOnly) throws IOException {
    try {
      channel.force(!dataOnly);
    } catch (IOException e) {
      throw DiskFullException.orSame(e); // some file systems look for space only now
    }
  }

  @Override
  public void startWriteback() {
    FileCalls.startWriteback(path);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
