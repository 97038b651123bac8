package io.trivet.storage.value;

import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import java.util.Objects;

/// Builds a stream or a paged collection from its [ValueChunk]s. Until the last one, the two trees
/// of a sorted set or hash disagree, so only their pages may be used.
public final class ChunkAppender {
  private ChunkAppender() {}

  /// A collection on the heap that has only its first chunk.
  public static CollectionValue create(ValueChunk first, PageLimits limits) {
    if (first.type() == ValueType.STREAM) {
      StreamValue stream = StreamValue.create();
      append(stream, first);
      return stream;
    }
    PagedForm form = PagedForm.create(first.type(), limits, first.seed());
    append(form, first);
    return form.value();
  }

  /// The number of cells in all trees.
  public static long cellCount(PagedForm form) {
    PageSet pages = form.pages();
    return (long) pages.tree(0).size() + (pages.treeCount() > 1 ? pages.tree(1).size() : 0);
  }

  /// Whether this is the chunk that comes next.
  public static boolean continues(PagedForm form, ValueChunk chunk) {
    return chunk.type() == form.type()
        && chunk.seed() == form.pages().seed()
        && chunk.position() == cellCount(form);
  }

  /// The first cell of a hash's second tree, as a chunk has it.
  public static ChunkCell withWatermark(ChunkCell first, PageSet hash) {
    return new ChunkCell(first.key(), first.name(), first.payload(), PagedFields.watermarkOf(hash));
  }

  /// Notes the cold pages that [#append] needs.
  public static void wantEnd(PagedForm form) {
    for (int i = 0; i < form.pages().treeCount(); i++) {
      PageTree tree = form.pages().tree(i);
      tree.want(tree.size() - 1L, tree.size());
    }
  }

  /// Adds the chunk that [#continues] the collection.
  public static void append(CollectionValue value, ValueChunk chunk) {
    if (value instanceof StreamValue stream) {
      chunk.cells().forEach(row -> stream.addRow(row.name().array(), row.payload().array()));
    } else {
      append(Objects.requireNonNull(value.paged()), chunk);
    }
  }

  private static void append(PagedForm form, ValueChunk chunk) {
    PageSet pages = form.pages();
    if (chunk.tree() == pages.treeCount()) {
      form.addTimes();
      ChunkCell first = chunk.cells().getFirst();
      pages.note(first.key());
      if (first.number() != HashValue.NEVER) {
        new PagedFields(form).watermarkMs(first.number());
      }
    }
    PageTree tree = pages.tree(chunk.tree());
    for (ChunkCell cell : chunk.cells()) {
      tree.append(cell.key(), cell.name().array(), cell.payload().array(), cell.number());
    }
  }
}
