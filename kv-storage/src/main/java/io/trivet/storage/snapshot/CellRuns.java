package io.trivet.storage.snapshot;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/// An external merge sort of cells. Each run has the trees of one [PageSet], which are sorted
/// already, and all runs share one temporary file.
///
/// ```
///  cell:  tree u8 | key i64 | number i64 | name bytes i32 | payload bytes i32 | name | payload
/// ```
///
/// Threads: one.
final class CellRuns implements Closeable {
  /// Only so much of each run's next name is in memory, so longer names may be out of order.
  private static final int COMPARED_NAME_BYTES = 256;

  private static final int LEAST_BUFFER_BYTES = 512;
  private static final int MOST_BUFFER_BYTES = 64 << 10;
  private static final int END = 0xFF;

  private static final Comparator<Run> ORDER =
      Comparator.<Run>comparingInt(run -> run.tree)
          .thenComparingLong(run -> run.key)
          .thenComparing(run -> run.nameStart, Arrays::compareUnsigned);

  /// Receives the merged cells.
  @FunctionalInterface
  interface Sink {
    void cell(int tree, long key, byte[] name, byte[] payload, long number) throws IOException;
  }

  private final FileChannel file;
  private final DataOutputStream out;
  private final List<Long> starts = new ArrayList<>();

  /// @param path is created here, and deleted by [#close]
  CellRuns(Path path) throws IOException {
    file =
        FileChannel.open(
            path,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out =
        new DataOutputStream(
            new BufferedOutputStream(Channels.newOutputStream(file), MOST_BUFFER_BYTES));
  }

  /// Writes all cells of some pages, none of which is cold, as a run.
  void add(PageSet pages) throws IOException {
    starts.add(file.position());
    try {
      for (int i = 0; i < pages.treeCount(); i++) {
        int index = i;
        PageTree tree = pages.tree(index);
        tree.walk(0, tree.size(), false, 0, cell -> write(index, cell));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    out.write(END);
    out.flush();
  }

  private boolean write(int tree, Cell cell) {
    try {
      out.write(tree);
      out.writeLong(cell.key());
      out.writeLong(cell.number());
      out.writeInt(cell.nameTo() - cell.from());
      out.writeInt(cell.to() - cell.nameTo());
      out.write(cell.array(), cell.from(), cell.to() - cell.from());
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Shows the cells of all runs by tree, key and name.
  ///
  /// @param memoryBytes for the read buffers of all runs together
  void merge(long memoryBytes, Sink sink) throws IOException {
    int bufferBytes =
        Math.clamp(memoryBytes / starts.size(), LEAST_BUFFER_BYTES, MOST_BUFFER_BYTES);
    Queue<Run> runs = new PriorityQueue<>(ORDER);
    for (long start : starts) {
      Run run = new Run(new BufferedInputStream(from(start), bufferBytes));
      if (run.advance()) {
        runs.add(run);
      }
    }
    for (Run run = runs.poll(); run != null; run = runs.poll()) {
      run.show(sink);
      if (run.advance()) {
        runs.add(run);
      }
    }
  }

  private InputStream from(long start) {
    return new InputStream() {
      private long position = start;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
      }

      @Override
      public int read(byte[] target, int from, int length) throws IOException {
        int count = file.read(ByteBuffer.wrap(target, from, length), position);
        position += Math.max(0, count);
        return count;
      }
    };
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /// A run, and the beginning of its next cell.
  private static final class Run {
    private final DataInputStream in;
    private int tree;
    private long key;
    private long number;
    private int nameBytes;
    private int payloadBytes;
    private byte[] nameStart = Cell.NO_BYTES;

    Run(InputStream in) {
      this.in = new DataInputStream(in);
    }

    /// Returns false at the end.
    boolean advance() throws IOException {
      tree = in.readUnsignedByte();
      if (tree == END) {
        return false;
      }
      key = in.readLong();
      number = in.readLong();
      nameBytes = in.readInt();
      payloadBytes = in.readInt();
      nameStart = new byte[Math.min(nameBytes, COMPARED_NAME_BYTES)];
      in.readFully(nameStart);
      return true;
    }

    void show(Sink sink) throws IOException {
      byte[] name = Arrays.copyOf(nameStart, nameBytes);
      in.readFully(name, nameStart.length, nameBytes - nameStart.length);
      byte[] payload = new byte[payloadBytes];
      in.readFully(payload);
      sink.cell(tree, key, name, payload, number);
    }
  }
}
