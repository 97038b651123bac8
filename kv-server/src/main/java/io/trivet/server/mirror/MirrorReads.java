package io.trivet.server.mirror;

import io.trivet.server.link.LinkRequest;
import io.trivet.storage.change.Edit;
import io.trivet.storage.change.PartEncoder;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ValueChunk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Serves MIRROR KEYS and EXPORT, by which a runner turns flushes and renames into effects on
/// single keys.
///
/// Threads: the shard's.
record MirrorReads(LinkContext context, LinkFrames frames) {
  private static final int PAGE_KEYS = 1_000;
  private static final int CHUNK_BYTES = 256 << 10;

  /// Completes with the reply.
  CompletableFuture<List<Bytes>> keys(LinkRequest.Keys request) {
    if (request.database() == Edit.LIBRARIES) {
      return frames.run((txn, _) -> {
        txn.lock(Libraries.SLOT);
        return txn.libraries().stamp() == Libraries.NONE
            ? List.of(cursor(0))
            : List.of(cursor(0), Libraries.KEY);
      });
    }
    context.requireDatabase(request.database());
    return context.onWorker(() -> {
      try (OwnedTxn txn = OwnedTxn.unlogged(context.keyspace())) {
        txn.begin(request.database(), 0); // before any expiry
        List<Bytes> reply = new ArrayList<>();
        long next = txn.scan().scan(request.cursor(), PAGE_KEYS, (key, _, _) -> reply.add(key));
        reply.addFirst(cursor(next));
        return reply;
      }
    });
  }

  /// Completes with the reply.
  CompletableFuture<List<Bytes>> export(LinkRequest.Export request) {
    context.requireDatabase(request.database());
    return frames.run((txn, _) -> {
      txn.useDatabase(request.database());
      txn.inspect(); // only this link changes the key, so no reservation matters
      txn.showExpiredMirrors();
      txn.lock(txn.keyspace().slotOf(request.key()));
      try (PartEncoder part = new PartEncoder()) {
        long next =
            read(
                txn,
                request,
                new ValueEffects(effect -> part.add(new Edit.Effect(0, Bytes.EMPTY, effect))));
        return List.of(cursor(next), part.take());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static long read(OwnedTxn txn, LinkRequest.Export request, ValueEffects effects)
      throws IOException {
    CollectionValue value = txn.collection(request.key());
    if (value == null) {
      return 0;
    }
    if (value.isPacked()) {
      effects.add(value);
      return 0;
    }
    ChunkReader reader = new ChunkReader(txn, request.key());
    ValueChunk chunk = reader.read(request.cursor(), reader.elementCount(), CHUNK_BYTES);
    effects.add(chunk);
    return chunk.end() == reader.elementCount() ? 0 : chunk.end();
  }

  private static Bytes cursor(long next) {
    return Bytes.utf8(Long.toString(next));
  }
}
