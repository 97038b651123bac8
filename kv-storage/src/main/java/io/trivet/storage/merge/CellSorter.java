package io.trivet.storage.merge;

import io.trivet.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// An external merge sort that works in bounded steps. Cells that fit in its memory need no file.
///
/// Use: [#add] all cells, call [#prepare] until it returns true, then [#peek] and [#poll].
final class CellSorter implements AutoCloseable {
  /// With small cells, half as many runs can be merged at once.
  private static final int BLOCKS_IN_MEMORY = 512;

  private record Head(SourceCell cell, RunFile.Reader rest) {}

  private final Disk disk;
  private final int memoryBytes;
  private final Comparator<SourceCell> order;
  private final List<SourceCell> buffer = new ArrayList<>();
  private final Queue<RunFile.Run> runs = new ArrayDeque<>();
  private final PriorityQueue<Head> heads;
  private @Nullable RunFile file;
  private long bufferedBytes;
  private boolean isPrepared;

  CellSorter(Disk disk, int memoryBytes, Comparator<SourceCell> order) {
    this.disk = disk;
    this.memoryBytes = memoryBytes;
    this.order = order;
    this.heads = new PriorityQueue<>((one, other) -> order.compare(one.cell, other.cell));
  }

  void add(SourceCell next) throws IOException {
    buffer.add(next);
    bufferedBytes += next.cell().heapBytes();
    if (bufferedBytes >= memoryBytes) {
      spill();
    }
  }

  private void spill() throws IOException {
    if (file == null) {
      file = new RunFile(disk, memoryBytes / BLOCKS_IN_MEMORY);
    }
    buffer.sort(order);
    for (SourceCell each : buffer) {
      file.add(each);
    }
    runs.add(file.endRun());
    buffer.clear();
    bufferedBytes = 0;
  }

  /// Merges some cells while there are too many runs for one pass; returns whether that is over.
  boolean prepare() throws IOException {
    RunFile spilled = file;
    if (isPrepared) {
      return true;
    }
    if (spilled == null) {
      buffer.sort(order.reversed());
    } else if (heads.isEmpty()) {
      beginPass(spilled);
    }
    isPrepared = runs.isEmpty();
    if (spilled != null && !isPrepared) {
      continuePass(spilled);
    }
    return isPrepared;
  }

  /// An intermediate pass takes no more runs than it must for the next one to be the last.
  private void beginPass(RunFile spilled) throws IOException {
    if (!buffer.isEmpty()) {
      spill();
    }
    long fanIn = Math.max(2, memoryBytes / spilled.readerBytes());
    long count = runs.size() <= fanIn ? runs.size() : Math.min(fanIn, runs.size() - fanIn + 1);
    for (long i = 0; i < count; i++) {
      advance(spilled.new Reader(runs.remove()));
    }
  }

  private void continuePass(RunFile spilled) throws IOException {
    for (long bytes = 0; bytes < memoryBytes && !heads.isEmpty(); ) {
      SourceCell next = poll();
      spilled.add(next);
      bytes += next.cell().heapBytes();
    }
    if (heads.isEmpty()) {
      runs.add(spilled.endRun());
    }
  }

  /// About the heap of its cells, or of the readers of its runs.
  long heapBytes() {
    return file != null ? memoryBytes : bufferedBytes;
  }

  boolean hasFile() {
    return file != null;
  }

  /// The least cell; null if none is left.
  @Nullable SourceCell peek() {
    if (!buffer.isEmpty()) {
      return buffer.getLast();
    }
    return heads.isEmpty() ? null : heads.element().cell;
  }

  /// Removes the least cell, which must exist.
  SourceCell poll() throws IOException {
    if (!buffer.isEmpty()) {
      return buffer.removeLast();
    }
    Head least = heads.remove();
    advance(least.rest);
    return least.cell;
  }

  private void advance(RunFile.Reader run) throws IOException {
    SourceCell next = run.next();
    if (next != null) {
      heads.add(new Head(next, run));
    }
  }

  @Override
  public void close() throws IOException {
    RunFile spilled = file;
    file = null;
    buffer.clear();
    bufferedBytes = 0;
    if (spilled != null) {
      spilled.close();
    }
  }
}
