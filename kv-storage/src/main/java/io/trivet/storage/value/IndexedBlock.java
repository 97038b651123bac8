package io.trivet.storage.value;

import io.trivet.storage.page.Page;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/// A block in the index of its stream. Its entries are in memory, or it is *cold*: they are only in
/// the checkpoint store, and memory has their summary.
///
/// Threads: any may pin it and ask for its row's name; the rest is confined to the holder of the
/// slot's lock. Invariants: it has its content or its summary.
public final class IndexedBlock implements Page {
  static final long OBJECT_BYTES = 168; // with summary, ids and its place in the tree
  private static final AtomicIntegerFieldUpdater<IndexedBlock> PINS =
      AtomicIntegerFieldUpdater.newUpdater(IndexedBlock.class, "pins");

  private final StreamId base;
  private @Nullable StreamBlock content;
  private @Nullable BlockSummary summary; // null after a change, until it is asked for
  private volatile int pins;

  IndexedBlock(StreamBlock content) {
    this.base = content.base();
    this.content = content;
  }

  IndexedBlock(StreamId base, BlockSummary summary) {
    this.base = base;
    this.summary = summary;
  }

  @Override
  public void pin() {
    PINS.incrementAndGet(this);
  }

  @Override
  public void unpin() {
    PINS.decrementAndGet(this);
  }

  @Override
  public byte[] row() {
    return StreamRows.block(base).array();
  }

  public boolean isCold() {
    return content == null;
  }

  @Override
  public int bytes() {
    return content == null ? summary().bytes() : content.usedBytes();
  }

  boolean isPinned() {
    return pins > 0;
  }

  StreamId base() {
    return base;
  }

  int count() {
    return content == null ? summary().count() : content.count();
  }

  StreamId firstId() {
    return content == null ? summary().firstId() : content.firstId();
  }

  StreamId lastId() {
    return content == null ? summary().lastId() : content.lastId();
  }

  long heapBytes() {
    return OBJECT_BYTES + (content == null ? 0 : content.heapBytes());
  }

  BlockSummary summary() {
    if (summary == null) {
      summary = Objects.requireNonNull(content).summary();
    }
    return summary;
  }

  /// Its entries, to be read only.
  ///
  /// @throws IllegalStateException if it is cold: nobody may take that for empty
  StreamBlock content() {
    if (content == null) {
      throw new IllegalStateException("a block of a stream is used that was not read");
    }
    return content;
  }

  /// [#content], to be changed.
  StreamBlock edit() {
    StreamBlock edited = content();
    summary = null;
    return edited;
  }

  /// Lets its entries go.
  void cool() {
    summary = summary();
    content = null;
  }

  /// Takes its entries back, and the value of its row over.
  ///
  /// @throws CorruptValueException if that is not what it had
  void warm(byte[] value) {
    content = StreamBlock.ofRow(base, value, summary());
  }
}
