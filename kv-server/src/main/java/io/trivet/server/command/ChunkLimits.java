package io.trivet.server.command;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.config.MaxMemoryPolicy;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The sizes from which commands process values in chunks (ADR 0115).
///
/// @param wholeBytes the largest result that a command builds in one transaction
public record ChunkLimits(long wholeBytes) {
  /// The buffers of a larger chunk would be humongous objects in a small G1 heap.
  private static final int MAX_CHUNK_BYTES = 240 << 10;

  /// A round waits only once for room in memory and in the WAL, so it stages less than 1 MiB.
  private static final int MAX_MERGES_PER_ROUND = 4;

  private static final long MAX_SENT_WHOLE_BYTES = 1 << 20;

  /// A result that is built whole holds its event loop meanwhile.
  private static final long MAX_WHOLE_BYTES = 16 << 20;

  private static final long MAX_LAST_RESORT_BYTES = 256L << 20;

  /// What an element takes on the heap beside its bytes while a result is built.
  private static final int ELEMENT_BYTES = 48;

  /// The current limits; null until every node has peer version 4.
  public static @Nullable ChunkLimits of(ServerAccess server) {
    ClusterAccess cluster = server.cluster();
    ClusterMap map = cluster == null ? null : cluster.facts().map();
    if (cluster != null && (map == null || map.peerVersion() < PeerVersions.WITH_LARGE_REQUESTS)) {
      return null;
    }
    long configured = server.config().get(MemoryOptions.LARGE_VALUE_THRESHOLD);
    if (configured > 0) {
      return new ChunkLimits(configured);
    }
    long bytes = Math.min(Runtime.getRuntime().maxMemory() / 8, memoryBytes(server) / 4);
    return new ChunkLimits(Math.clamp(bytes, MAX_SENT_WHOLE_BYTES, MAX_WHOLE_BYTES));
  }

  /// What a shard's keys and values may take.
  public static long memoryBytes(ServerAccess server) {
    long limit = server.storage().keyspaceLimitBytes();
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  /// Whether memory is freed only by deleting keys. A reservation of the whole shard prevents that.
  public static boolean isCache(ServerAccess server) {
    return server.config().get(MemoryOptions.MAXMEMORY_POLICY) != MaxMemoryPolicy.NOEVICTION;
  }

  /// The limits where chunks are only for results that the heap may have no room for.
  public ChunkLimits asLastResort() {
    return new ChunkLimits(
        Math.max(wholeBytes, Math.min(RequestBudget.REPLY_BYTES, MAX_LAST_RESORT_BYTES)));
  }

  /// Up to this size, sending the sources whole is faster than merging their chunks.
  public long sentWholeBytes() {
    return Math.min(wholeBytes, MAX_SENT_WHOLE_BYTES);
  }

  /// The size of a chunk. Smaller values are never staged.
  public int chunkBytes() {
    return (int) Math.min(wholeBytes, MAX_CHUNK_BYTES);
  }

  /// How many chunks of a result are merged in one round, if they stay on their shard.
  public int mergesPerRound() {
    return Math.clamp(wholeBytes / MAX_SENT_WHOLE_BYTES, 1, MAX_MERGES_PER_ROUND);
  }

  /// The limits where a result must also fit into a draft of this size.
  public ChunkLimits within(long draftBytes) {
    return new ChunkLimits(Math.clamp(draftBytes, chunkBytes(), wholeBytes));
  }

  /// Whether a command may store more than [#wholeBytes], and could do that in chunks. This is no
  /// access.
  ///
  /// @throws io.trivet.storage.keyspace.ColdMissException if a source must be loaded first
  public boolean areExceededBy(ChunkedCommand command, KeyspaceTxn txn) {
    if (!(command.output() instanceof ChunkedCommand.Store) || !txn.keyspace().allowsFormat4()) {
      return false;
    }
    return switch (command) {
      case ChunkedCommand.Transfer transfer -> copyableBytes(transfer.source(), txn) > wholeBytes;
      case ChunkedCommand.Combination combination -> resultBytes(combination, txn) > wholeBytes;
      case ChunkedCommand.Computation _ -> false; // see areExceededByResult
    };
  }

  /// Whether a command has found no room for a result of more than [#wholeBytes].
  public boolean areExceededBy(NoRoomException need) {
    return need.isWorthWaiting() && need.bytes() > wholeBytes;
  }

  /// Whether a command that has just run has stored more than [#wholeBytes].
  public boolean areExceededByResult(ChunkedCommand.Computation command, KeyspaceTxn txn) {
    return txn.keyspace().allowsFormat4()
        && copyableBytes(command.output().target().key(), txn) > wholeBytes;
  }

  /// Whether the handler of a command would load too much at once: a large stream, or strings that
  /// fill half of the memory. This loads neither, and is no access.
  public boolean areExceededByColdSources(
      ChunkedCommand command, KeyspaceTxn txn, ServerAccess server) {
    if (!txn.keyspace().allowsFormat4()) {
      return false;
    }
    return switch (command) {
      case ChunkedCommand.Transfer _ ->
          coldBytes(command.sources(), ValueType.STREAM, txn) > wholeBytes;
      case ChunkedCommand.Combination combination ->
          combination.type() == ValueType.STRING
              && coldBytes(command.sources(), ValueType.STRING, txn)
                  > Math.max(wholeBytes, memoryBytes(server) / 2);
      case ChunkedCommand.Computation _ -> false;
    };
  }

  /// The size of all values of a type, or 0 if they are all in memory.
  private static long coldBytes(List<Bytes> keys, ValueType type, KeyspaceTxn txn) {
    ColdPages.gather(keys.size(), i -> txn.type(keys.get(i)));
    List<ChunkReader> values =
        keys.stream()
            .filter(key -> txn.type(key) == type)
            .distinct()
            .map(key -> new ChunkReader(txn, key))
            .toList();
    return values.stream().anyMatch(ChunkReader::isCold)
        ? values.stream().mapToLong(ChunkReader::bytes).sum()
        : 0;
  }

  private static long copyableBytes(Bytes key, KeyspaceTxn txn) {
    ChunkReader reader = txn.type(key) == null ? null : new ChunkReader(txn, key);
    return reader != null && reader.isCopyable() ? reader.bytes() : 0;
  }

  private static long resultBytes(ChunkedCommand.Combination command, KeyspaceTxn txn) {
    LongStream sizes = command.sources().stream().mapToLong(key -> usedBytes(command, key, txn));
    return switch (command.join()) {
      case UNION -> command.type() == ValueType.STRING ? sizes.max().orElse(0) : sizes.sum();
      case INTERSECTION -> sizes.min().orElse(0);
      case DIFFERENCE -> sizes.findFirst().orElse(0);
    };
  }

  private static long usedBytes(ChunkedCommand.Combination command, Bytes key, KeyspaceTxn txn) {
    ValueType type = txn.type(key);
    if (type == null || !command.accepts(type)) {
      return 0;
    }
    ChunkReader reader = new ChunkReader(txn, key);
    long count = reader.elementCount();
    long bytes = (type == command.type() ? 1 : 2) * reader.bytes() + ELEMENT_BYTES * count;
    Function<ZSetValue, IndexRange> ranks = command.ranks();
    return ranks != null && txn.collection(key) instanceof ZSetValue zset
        ? bytes / count * ranks.apply(zset).size()
        : bytes;
  }
}
