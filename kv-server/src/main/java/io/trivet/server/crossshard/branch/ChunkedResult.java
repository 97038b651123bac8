package io.trivet.server.crossshard.branch;

import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.crossshard.step.ChunkOperation;
import io.trivet.server.crossshard.step.StepResult.Item;
import io.trivet.server.reply.Reply;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.merge.MergeJoin;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The result of one command that runs in chunks, on the shard that builds it (ADR 0115).
///
/// A result for a key becomes one of the [StagedValues]. A small one stays on the heap instead, and
/// gets the encoding that the command's handler would give it.
///
/// A method whose transaction was rolled back can be called again. Threads: one worker at a time.
final class ChunkedResult implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkedResult.class);
  private static final Reply UNFINISHED = Reply.integer(-1);

  private final ChunkedCommand command;
  private final int chunkBytes;

  /// Null if the result is a copy.
  private final @Nullable MergeJoin join;

  private @Nullable Bytes stagedName;

  /// The first cells, while they may still be all.
  private @Nullable ValueChunk held;

  /// What has been merged and is yet to be staged.
  private @Nullable ValueChunk unstaged;

  private long size;

  ChunkedResult(ChunkedCommand command, int chunkBytes, Keyspace keyspace) {
    this.command = command;
    this.chunkBytes = chunkBytes;
    this.join =
        command instanceof ChunkedCommand.Combination combination
            ? new MergeJoin(
                command.output() instanceof ChunkedCommand.Count
                    ? ValueType.SET
                    : combination.type(),
                combination::combine,
                keyspace.temporaryFiles(),
                chunkBytes)
            : null;
  }

  /// Whether an operation may append a frame.
  boolean stages(ChunkOperation operation) {
    return join == null
        ? operation instanceof ChunkOperation.Write
        : operation instanceof ChunkOperation.Merge && isForKey();
  }

  /// False if it is only a reply.
  boolean isForKey() {
    return command.output() instanceof ChunkedCommand.Store;
  }

  /// Whether it uses temporary files.
  boolean hasFiles() {
    return join != null && join.hasFiles();
  }

  /// About the heap that it keeps until the next step.
  long heapBytes() {
    return join == null ? 0 : join.heapBytes();
  }

  /// See [ChunkOperation.Write].
  void write(OwnedTxn txn, int source, ValueChunk chunk) throws IOException {
    if (command instanceof ChunkedCommand.Computation) {
      if (unstaged == null) {
        accept(txn, chunk);
      }
      stageAccepted(txn);
    } else if (join == null) {
      stage(txn, chunk);
    } else {
      join.add(source, chunk);
    }
  }

  /// See [ChunkOperation.Merge].
  Item merge(OwnedTxn txn) throws IOException {
    MergeJoin merging = Objects.requireNonNull(join);
    Reply members = Reply.NONE;
    switch (command.output()) {
      case ChunkedCommand.Store _ -> mergeAndStage(txn, merging);
      case ChunkedCommand.Count(long limit) -> {
        var _ = next(merging);
        if (limit > 0 && size >= limit) {
          return Item.of(Reply.integer(limit));
        }
      }
      case ChunkedCommand.Members _ -> {
        ValueChunk chunk = next(merging);
        if (!chunk.cells().isEmpty() && (chunk.type() == ValueType.SET || chunk.tree() == 1)) {
          members = Reply.bulk(chunk.encode());
        }
      }
    }
    return new Item(merging.isDone() ? Reply.integer(size) : UNFINISHED, members);
  }

  private ValueChunk next(MergeJoin merging) throws IOException {
    ValueChunk chunk = merging.next();
    if (chunk.type() == ValueType.STRING) {
      size += chunk.cells().stream().mapToLong(cell -> cell.payload().length()).sum();
    } else if (chunk.tree() == 0) {
      size += chunk.cells().size();
    }
    return chunk;
  }

  private void mergeAndStage(OwnedTxn txn, MergeJoin merging) throws IOException {
    if (unstaged == null) {
      accept(txn, next(merging));
    }
    stageAccepted(txn);
  }

  private void accept(OwnedTxn txn, ValueChunk chunk) {
    if (!chunk.cells().isEmpty()) {
      unstaged = stagedName == null ? hold(chunk, txn.keyspace().limits()) : chunk;
    }
  }

  private void stageAccepted(OwnedTxn txn) {
    if (unstaged != null) {
      stage(txn, unstaged);
      unstaged = null;
      held = null;
    }
  }

  /// Returns all cells so far once they are too many for a small result; otherwise null.
  private @Nullable ValueChunk hold(ValueChunk chunk, EncodingLimits limits) {
    if (chunk.tree() > 0) {
      return null;
    }
    if (held == null) {
      held = chunk;
    } else {
      held.cells().addAll(chunk.cells());
    }
    boolean isLarge =
        held.cells().stream().mapToLong(ChunkCell::heapBytes).sum() >= chunkBytes
            && (held.type() == ValueType.STRING
                ? size >= ChunkCell.BLOCK_BYTES
                : !held.collection(limits).isPacked());
    return isLarge ? held : null;
  }

  private void stage(OwnedTxn txn, ValueChunk chunk) {
    DatabaseKey target = target();
    StagedValues staged = new StagedValues(txn);
    if (stagedName == null) {
      stagedName = staged.newName(target);
    }
    txn.lock(txn.keyspace().slotOf(target.key()));
    staged.append(stagedName, chunk);
  }

  /// Gives the complete result to its key; within a step of the draft, in that key's database.
  void store(OwnedTxn txn, long expiresAtMs) {
    Bytes key = target().key();
    if (stagedName != null) {
      new StagedValues(txn).adopt(stagedName, expiresAtMs);
    } else if (held == null) {
      txn.remove(key);
    } else if (held.type() == ValueType.STRING) {
      txn.putString(key, held.string(), expiresAtMs);
    } else {
      txn.putCollection(key, held.collection(txn.keyspace().limits()), expiresAtMs);
    }
  }

  private DatabaseKey target() {
    return ((ChunkedCommand.Store) command.output()).target();
  }

  /// Frees its temporary files. A staged value stays while its target is reserved.
  @Override
  public void close() {
    try {
      if (join != null) {
        join.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot close a temporary sort file reason={}", e.getMessage());
    }
  }
}
