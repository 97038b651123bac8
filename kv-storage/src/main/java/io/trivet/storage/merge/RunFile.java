package io.trivet.storage.merge;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.value.ChunkCell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A temporary file of sorted runs. It is unlinked as soon as it is open, so a crash frees its
/// space.
///
/// ```
///  block:  length u32 | CRC-32C u32 | (source u32 | ChunkCell)*
/// ```
///
/// Big-endian; only this process reads it.

final class RunFile implements AutoCloseable {
  private static final String NAME = "sort.tmp";
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  /// The blocks in `[from, to)`.
  record Run(long from, long to) {}

  private final DiskFile file;
  private final int blockBytes;
  private final List<SourceCell> block = new ArrayList<>();
  private int bufferedBytes;
  private int largestBlockBytes;
  private long runStart;
  private long size;

  /// @param blockBytes a block ends with the cell that reaches this size
  RunFile(Disk disk, int blockBytes) throws IOException {
    this.file = createUnlinked(disk);
    this.blockBytes = blockBytes;
  }

  /// All use one name, so crashes leave at most one empty file.
  private static synchronized DiskFile createUnlinked(Disk disk) throws IOException {
    DiskFile file;
    try {
      file = disk.create(NAME);
    } catch (FileAlreadyExistsException _) {
      file = disk.open(NAME);
    }
    try {
      disk.delete(NAME);
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /// Adds a cell to the current run.
  void add(SourceCell next) throws IOException {
    block.add(next);
    bufferedBytes += Integer.BYTES + next.cell().encodedBytes();
    if (bufferedBytes >= blockBytes) {
      writeBlock();
    }
  }

  /// Ends the current run, and begins the next.
  Run endRun() throws IOException {
    if (!block.isEmpty()) {
      writeBlock();
    }
    Run run = new Run(runStart, size);
    runStart = size;
    return run;
  }

  private void writeBlock() throws IOException {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + bufferedBytes).position(HEADER_BYTES);
    block.forEach(each -> each.cell().write(out.putInt(each.source())));
    out.putInt(0, bufferedBytes).putInt(Integer.BYTES, checksum(out.array(), HEADER_BYTES));
    file.writeFully(out.flip(), size);
    size += out.capacity();
    largestBlockBytes = Math.max(largestBlockBytes, bufferedBytes);
    bufferedBytes = 0;
    block.clear();
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }

  /// The most heap that a [Reader] takes: a block, and the copy of a cell.
  long readerBytes() {
    return 2L * largestBlockBytes;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /// Reads one run.
  final class Reader {
    private final long end;
    private long position;
    private ByteBuffer cells = ByteBuffer.allocate(0);

    Reader(Run run) {
      this.position = run.from();
      this.end = run.to();
    }

    /// The next cell; null after the last.
    @Nullable SourceCell next() throws IOException {
      if (!cells.hasRemaining() && position < end) {
        ByteBuffer header = read(HEADER_BYTES);
        cells = read(Math.clamp(header.getInt(), 1, largestBlockBytes));
        if (header.getInt() != checksum(cells.array(), 0)) {
          throw new IOException("a temporary sort file is corrupt before byte " + position);
        }
      }
      return cells.hasRemaining() ? new SourceCell(cells.getInt(), ChunkCell.read(cells)) : null;
    }

    private ByteBuffer read(int bytes) throws IOException {
      ByteBuffer buffer = ByteBuffer.allocate(bytes);
      position += file.readFully(buffer, position);
      return buffer.clear();
    }
  }
}
