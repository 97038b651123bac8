package io.trivet.server.crossshard.branch;

import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.IndexRange;
import io.trivet.server.crossshard.step.ChunkOperation;
import io.trivet.server.crossshard.step.Operation;
import io.trivet.server.crossshard.step.SourceInfo;
import io.trivet.server.crossshard.step.StepResult.Item;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.KeyExport;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.WrongTypeException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkAppender;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.StreamCursor;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes the [ChunkOperation]s of one branch (ADR 0115). Each is one transaction, which is
/// repeated if it throws.
///
/// Threads: the worker of the branch's [BranchTask], and between steps the shard's.
final class ChunkSteps implements AutoCloseable {
  private final KeyspaceBranches branches;
  private final Draft draft;
  private final ChunkPrefetch prefetch = new ChunkPrefetch();
  private final StreamCursor streamCursor = new StreamCursor();
  private @Nullable ChunkedResult result;

  /// The result of a computation, which reads get in place of its source.
  private @Nullable CollectionValue computed;

  ChunkSteps(KeyspaceBranches branches, Draft draft) {
    this.branches = branches;
    this.draft = draft;
  }

  /// Whether a step with these operations may append a frame.
  boolean stages(List<Operation> operations) {
    ChunkedResult building = result;
    return building != null
        && operations.stream()
            .anyMatch(each ->
                each instanceof Operation.Chunked(ChunkOperation chunked)
                    && building.stages(chunked));
  }

  /// Begins the transaction of an operation that [#stages]. It is an ordinary write, at the present
  /// time.
  void beginStaging(TxnRunner runner) {
    runner.begin(0, branches.services.clock().wallMs());
  }

  /// About the heap that it keeps until the next step.
  long heapBytes() {
    return prefetch.heapBytes()
        + (computed == null ? 0 : computed.heapBytes())
        + (result == null ? 0 : result.heapBytes());
  }

  /// Executes an operation in a transaction that holds no slot yet.
  Item execute(ChunkOperation operation, OwnedTxn txn, Reservation holder, StepCommands commands) {
    return switch (operation) {
      case ChunkOperation.Describe(Operation.Run run) ->
          draft.step(txn, holder, commands.scope(List.of(run)), () -> describe(txn, run));
      case ChunkOperation.Read wanted -> {
        DatabaseKey key = commands.requireHeld(new DatabaseKey(wanted.database(), wanted.key()));
        Item ready = computed != null ? readComputed(computed, wanted) : prefetch.take(wanted);
        yield ready != null
            ? ready
            : read(
                txn,
                holder,
                key,
                reader -> prefetch.read(reader, wanted, prefetchBytes(key, reader)));
      }
      case ChunkOperation.Probe(int database, Bytes key, Bytes chunk) ->
          read(
              txn,
              holder,
              commands.requireHeld(new DatabaseKey(database, key)),
              reader -> ChunkPrefetch.item(reader.probe(ValueChunk.decode(chunk).cells())));
      case ChunkOperation.Begin(Operation.Run run, int chunkBytes) ->
          begin(txn, holder, commandOf(run), chunkBytes);
      case ChunkOperation.Write _, ChunkOperation.Merge _ -> build(txn, operation);
      case ChunkOperation.Finish(Operation.Run run, long expiresAtMs) -> {
        Item item =
            draft.step(
                txn, holder, commands.scope(List.of(run)), () -> finish(txn, run, expiresAtMs));
        close();
        yield item;
      }
    };
  }

  private ChunkedCommand commandOf(Operation.Run run) {
    CommandSpec spec =
        Objects.requireNonNull(branches.services.commands().findDeclared(run.command()));
    return Objects.requireNonNull(
        ChunkedHandler.describe(spec.parse(run.request(), run.database())));
  }

  private boolean owns(Bytes key) {
    return branches.owns(key);
  }

  /// The handler of a transfer runs after all if the source is missing, and raises that event
  /// itself.
  private Item describe(OwnedTxn txn, Operation.Run run) {
    prefetch.clear();
    computed = null;
    ChunkedCommand command = commandOf(run);
    List<Bytes> keys = command.sources().stream().filter(this::owns).toList();
    txn.useDatabase(run.database());
    if (command instanceof ChunkedCommand.Computation computation && !keys.isEmpty()) {
      return Item.of(Reply.array(compute(txn, computation).encode()));
    }
    ColdPages.gather(
        keys.size(),
        i -> KeyExport.contentBytes(txn, keys.get(i))); // a hash may lose its last field here
    txn.raiseMisses(command instanceof ChunkedCommand.Combination);
    return Item.of(
        Reply.array(keys.stream().map(key -> describe(txn, command, key).encode()).toList()));
  }

  /// The handler runs after all for an error or a small result.
  private SourceInfo compute(OwnedTxn txn, ChunkedCommand.Computation command) {
    txn.raiseMisses(false);
    CollectionValue value;
    try {
      value = command.result().apply(txn);
    } catch (CommandError | WrongTypeException _) {
      return SourceInfo.unread(null);
    }
    PagedForm form = value.paged();
    if (form == null) {
      return SourceInfo.unread(value.type());
    }
    computed = value;
    return new SourceInfo(
        value.type(), value.contentBytes(), 0, ChunkAppender.cellCount(form), KeyspaceTxn.NEVER);
  }

  private Item readComputed(CollectionValue value, ChunkOperation.Read wanted) {
    PagedForm form = Objects.requireNonNull(value.paged());
    ValueChunk chunk =
        ChunkReader.read(
            value.type(), form.pages(), wanted.from(), wanted.to(), wanted.chunkBytes());
    if (chunk.end() == ChunkAppender.cellCount(form)) {
      computed = null;
    }
    return ChunkPrefetch.item(chunk);
  }

  private static SourceInfo describe(OwnedTxn txn, ChunkedCommand command, Bytes key) {
    ValueType type = txn.touch(key) ? txn.type(key) : null;
    if (type == null) {
      return SourceInfo.unread(null);
    }
    ChunkReader reader = new ChunkReader(txn, key);
    if (!(command instanceof ChunkedCommand.Combination combination)) {
      return reader.isCopyable()
          ? new SourceInfo(type, reader.bytes(), 0, reader.cellCount(), txn.expiresAtMs(key))
          : SourceInfo.unread(type);
    }
    long count = reader.elementCount();
    Function<ZSetValue, IndexRange> ranks = combination.ranks();
    if (ranks != null && txn.collection(key) instanceof ZSetValue zset) {
      IndexRange range = ranks.apply(zset); // of the second tree
      return new SourceInfo(type, reader.bytes(), count + range.from(), count + range.to(), 0);
    }
    return new SourceInfo(type, reader.bytes(), 0, count, 0);
  }

  /// About what it costs to repeat the draft's changes of a key. A staged string is copied for
  /// that.
  private long prefetchBytes(DatabaseKey key, ChunkReader reader) {
    long repeatedBytes = draft.bytes() + (reader.type() == ValueType.STRING ? reader.bytes() : 0);
    return draft.changes(key)
        ? Math.min(repeatedBytes, BranchMemory.maxDraftBytes(branches.budget))
        : 0;
  }

  private Item read(
      OwnedTxn txn, Reservation holder, DatabaseKey key, Function<ChunkReader, Item> read) {
    return draft.dryRun(
        txn,
        holder,
        Claims.of(key, LockMode.SHARED),
        () -> {
          txn.useDatabase(key.database());
          return read.apply(new ChunkReader(txn, key.key(), streamCursor));
        });
  }

  private Item begin(OwnedTxn txn, Reservation holder, ChunkedCommand command, int chunkBytes) {
    if (command.output() instanceof ChunkedCommand.Store store) {
      if (!txn.keyspace().allowsFormat4()) {
        throw new CommandError(ErrorText.CROSS_SHARD_TOO_LARGE);
      }
      if (!holder.holds(Claims.of(store.target(), LockMode.EXCLUSIVE))) {
        throw new IllegalStateException("a value is staged for a key that is not reserved");
      }
    }
    close();
    result = new ChunkedResult(command, chunkBytes, txn.keyspace());
    return Item.NONE;
  }

  /// The files of a read may use the disk reserve as a removal does, because they leave nothing.
  private Item build(OwnedTxn txn, ChunkOperation operation) {
    ChunkedResult building = Objects.requireNonNull(result, "a result has begun");
    if (building.hasFiles() && branches.services.logRoom().refuses(!building.isForKey())) {
      throw new CommandError(ErrorText.DISK_RESERVE);
    }

    try {
      if (operation instanceof ChunkOperation.Write(int source, Bytes chunk)) {
        building.write(txn, source, ValueChunk.decode(chunk));
        return Item.NONE;
      }
      return building.merge(txn);
    } catch (DiskFullException _) {
      throw new CommandError(ErrorText.DISK_RESERVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Raises the events in the order of the handlers.
  private Item finish(OwnedTxn txn, Operation.Run run, long expiresAtMs) {
    ChunkedCommand command = commandOf(run);
    ChunkedCommand.Store store = (ChunkedCommand.Store) command.output();
    DatabaseKey target = store.target();
    if (owns(target.key())) {
      txn.useDatabase(target.database());
      Objects.requireNonNull(result, "a result has begun").store(txn, expiresAtMs);
      if (command instanceof ChunkedCommand.Transfer) {
        txn.raise(KeyEvent.NEW, target.key());
      }
    }
    if (command instanceof ChunkedCommand.Transfer transfer
        && transfer.removal() != null
        && owns(transfer.source())) {
      txn.useDatabase(run.database());
      txn.remove(transfer.source());
      txn.raise(transfer.removal(), transfer.source());
    }
    if (owns(target.key())) {
      txn.useDatabase(target.database());
      txn.raise(store.event(), target.key());
    }
    return Item.NONE;
  }

  @Override
  public void close() {
    if (result != null) {
      result.close();
      result = null;
    }
  }
}
