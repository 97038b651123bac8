package io.trivet.storage.merge;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Combines sets, sorted sets or strings into the [ValueChunk]s of a new value.
///
/// It sorts the cells of all sources by member, or by block. Equal members then follow each other,
/// in the order of the result's first tree. A sorted set's result is sorted again for its second
/// tree. Looking members up instead would read a page for each, because every source has its own
/// hash order.
///
/// Use: [#add] the sources one after another, then call [#next] until it [#isDone].
public final class MergeJoin implements AutoCloseable {
  /// Each of its two sorts takes the memory of so many chunks.
  private static final int SORT_CHUNKS = 16;

  /// What a command makes of one member or block.
  @FunctionalInterface
  public interface Rule {
    /// The cell of the result; null for none.
    ///
    /// @param cells from the sources that have it, in the order in which those were added
    @Nullable ChunkCell combine(List<SourceCell> cells);
  }

  private final ValueType type;
  private final Rule rule;
  private final int chunkBytes;
  private final CellSorter byMember;
  private final CellSorter byScore;
  private final Map<Integer, Integer> ranks = new HashMap<>();
  private int tree;
  private long position;
  private boolean isDone;

  /// @param type of the result
  /// @param disk for temporary files
  public MergeJoin(ValueType type, Rule rule, Disk disk, int chunkBytes) {
    this.type = type;
    this.rule = rule;
    this.chunkBytes = chunkBytes;
    this.byMember = new CellSorter(disk, SORT_CHUNKS * chunkBytes, this::compare);
    this.byScore = new CellSorter(disk, SORT_CHUNKS * chunkBytes, this::compare);
  }

  private int compare(SourceCell one, SourceCell other) {
    int order = one.cell().compareOrder(other.cell());
    return order != 0
        ? order
        : ranks.getOrDefault(one.source(), 0) - ranks.getOrDefault(other.source(), 0);
  }

  /// Takes elements of a source, in any order.
  public void add(int source, ValueChunk chunk) throws IOException {
    ranks.putIfAbsent(source, ranks.size());
    for (ChunkCell cell : chunk.cells()) {
      double score = type == ValueType.ZSET ? chunk.scoreOf(cell) : 0;
      byMember.add(
          new SourceCell(
              source, type == ValueType.STRING ? cell : ChunkCell.ofMember(cell.name(), score)));
    }
  }

  /// Does a bounded amount of work, and returns the next cells of the result; possibly none.
  public ValueChunk next() throws IOException {
    ValueChunk chunk =
        new ValueChunk(type, tree, ChunkCell.MEMBER_SEED, position, new ArrayList<>());
    CellSorter sorter = tree == 0 ? byMember : byScore;
    if (isDone || !sorter.prepare()) {
      return chunk;
    }
    for (long bytes = 0; bytes < chunkBytes && sorter.peek() != null; ) {
      SourceCell first = sorter.poll();
      bytes += first.cell().storedBytes();
      ChunkCell cell = tree == 0 ? combine(first) : first.cell();
      if (cell != null) {
        chunk.cells().add(cell);
      }
    }
    position = chunk.end();
    if (sorter.peek() == null) {
      sorter.close();
      isDone = ++tree == (type == ValueType.ZSET ? 2 : 1);
    }
    return chunk;
  }

  private @Nullable ChunkCell combine(SourceCell first) throws IOException {
    List<SourceCell> equal = new ArrayList<>(2);
    equal.add(first);
    for (SourceCell next = byMember.peek();
        next != null && next.cell().compareOrder(first.cell()) == 0;
        next = byMember.peek()) {
      equal.add(byMember.poll());
    }
    ChunkCell cell = rule.combine(equal);
    if (cell != null && type == ValueType.ZSET) {
      byScore.add(new SourceCell(0, cell.byScore()));
    }
    return cell;
  }

  /// About the heap that it holds now.
  public long heapBytes() {
    return byMember.heapBytes() + byScore.heapBytes();
  }

  /// Whether it uses temporary files.
  public boolean hasFiles() {
    return byMember.hasFile() || byScore.hasFile();
  }

  /// Whether [#next] has returned the whole result.
  public boolean isDone() {
    return isDone;
  }

  @Override
  public void close() throws IOException {
    try (byScore) {
      byMember.close();
    }
  }
}
