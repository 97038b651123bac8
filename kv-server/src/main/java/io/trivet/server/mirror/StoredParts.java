package io.trivet.server.mirror;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkRecord.Inbound;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.change.Edit;
import io.trivet.storage.change.MirrorPart;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Stores, applies and discards the parts of a mirror's shard (M3, M5).
///
/// Threads: the shard's, with one operation per link at a time; [#drain] from any.
final class StoredParts {
  private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(5);

  private final LinkContext context;
  private final LinkFrames frames;
  private final LinkTable table;

  /// The first chunk of each link's stored part, if it was stored in this epoch.
  private final Map<String, MirrorPart> decoded = new HashMap<>();

  private volatile long drainsUntilNs;

  StoredParts(LinkContext context, LinkFrames frames, LinkTable table) {
    this.context = context;
    this.frames = frames;
    this.table = table;
    this.drainsUntilNs = context.thread().nowNs();
  }

  /// See [io.trivet.server.crossshard.host.LinkService#drainParts].
  boolean drain() {
    boolean hasNone = table.all().stream().allMatch(link -> link.inbound().chunks() == 0);
    drainsUntilNs = context.thread().nowNs() + DRAIN_NS;
    return hasNone;
  }

  /// Executes MIRROR STAGE.
  CompletableFuture<LinkRecord> stage(LinkRequest.Stage request) {
    return applyUpTo(requireTarget(request.basis()), request.batch() - 1)
        .thenCompose(link -> store(link, request));
  }

  /// Executes MIRROR APPLY.
  CompletableFuture<LinkRecord> apply(LinkRequest.Apply request) {
    return applyUpTo(requireTarget(request.basis()), request.batch())
        .thenCompose(link ->
            request.discardsLater() ? discard(link) : CompletableFuture.completedFuture(link))
        .thenCompose(link ->
            link.equals(table.require(request.basis()))
                ? CompletableFuture.completedFuture(link)
                : table.save(link));
  }

  private LinkRecord requireTarget(LinkRequest.Basis basis) {
    LinkRecord link = table.require(basis);
    if (!link.state().role().receives()) {
      throw new CommandError(ErrorText.LINK_CHANGED);
    }
    return link;
  }

  /// An empty part takes no frame, so the caller must store the resulting record.
  private CompletableFuture<LinkRecord> applyUpTo(LinkRecord link, long batch) {
    Inbound inbound = link.inbound();
    if (inbound.staged() == null || inbound.batch() >= batch) {
      return CompletableFuture.completedFuture(link);
    }
    return inbound.chunks() == 0
        ? CompletableFuture.completedFuture(link.withInbound(inbound.newest()))
        : new PartApplier(context, frames, table, link).start(decoded.remove(link.state().name()));
  }

  /// Deletes the stored part. The caller must store the resulting record.
  CompletableFuture<LinkRecord> discard(LinkRecord link) {
    Inbound inbound = link.inbound().abandoned();
    decoded.remove(link.state().name());
    if (inbound.chunks() == 0) {
      return CompletableFuture.completedFuture(link.withInbound(inbound));
    }
    return frames
        .run((txn, _) -> {
          txn.lock(LinkRecords.SLOT);
          LinkRecords.in(txn).remove(LinkRecords.chunk(link.state().name(), inbound.doneChunks()));
          return table.write(txn, link.withInbound(inbound.at(inbound.doneChunks() + 1, 0)));
        })
        .thenApply(table::written)
        .thenCompose(this::discard);
  }

  private CompletableFuture<LinkRecord> store(LinkRecord link, LinkRequest.Stage request) {
    Inbound before = link.inbound();
    if (before.batch() != request.batch() - 1
        || before.staged() != null
        || before.chunks() != request.index()
        || before.doneChunks() > 0) {
      throw new CommandError(ErrorText.LINK_CHANGED);
    }
    Bytes chunk = request.chunk();
    int chunks = before.chunks() + (chunk.isEmpty() ? 0 : 1);
    LinkRecord next =
        link.withInbound(
            new Inbound(before.batch(), before.position(), request.position(), chunks, 0, 0));
    if (chunk.isEmpty()) {
      return table.save(next);
    }
    MirrorPart part = MirrorPart.decode(chunk);
    part.edits().forEach(edit -> requireValid(edit, link.state().scope()));
    requireRoom(part);
    if (request.index() == 0) {
      decoded.put(link.state().name(), part);
    }
    return frames.run(new ChunkFrame(table, next, request)).thenApply(table::written);
  }

  private record ChunkFrame(LinkTable table, LinkRecord next, LinkRequest.Stage request)
      implements LinkFrames.Work<LinkRecord> {
    @Override
    public LinkRecord run(OwnedTxn txn, long maxBatchBytes) {
      txn.lock(LinkRecords.SLOT);
      LinkRecords.in(txn)
          .put(LinkRecords.chunk(next.state().name(), request.index()), request.chunk());
      return table.write(txn, next);
    }

    @Override
    public int bytes() {
      return request.chunk().length();
    }
  }

  /// Deletions pass, so that a reseed can empty a full mirror.
  private void requireRoom(MirrorPart part) {
    if (context.storage().diskReserve().isTouched() && !part.onlyDeletes()) {
      throw new CommandError(ErrorText.DISK_RESERVE);
    }
    if (context.server().storage().isMemoryFull() && !part.onlyDeletes()) {
      throw new CommandError(ErrorText.OUT_OF_MEMORY);
    }
    if (context.thread().nowNs() - drainsUntilNs < 0) {
      throw new CommandError(ErrorText.LINK_BUSY, "the placement rules are changing");
    }
  }

  private void requireValid(Edit edit, KeyScope scope) {
    boolean isValid =
        switch (edit) {
          case Edit.OfKey each when each.database() == Edit.LIBRARIES -> scope.isAll();
          case Edit.OfKey each ->
              scope.contains(existing(each.database()), each.key())
                  && context.keys().owns(each.key());
          case Edit.Flush flush -> scope.containsAllOf(existing(flush.database()));
          case Edit.Swap(int one, int other) ->
              scope.containsAllOf(existing(one)) && scope.containsAllOf(existing(other));
        };
    if (!isValid) {
      throw new CommandError(
          ErrorText.LINK_BROKEN, "a batch has keys outside the link's scope or the shard's slots");
    }
  }

  private int existing(int database) {
    context.requireDatabase(database);
    return database;
  }
}
