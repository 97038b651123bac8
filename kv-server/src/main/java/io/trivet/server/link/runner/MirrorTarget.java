package io.trivet.server.link.runner;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.storage.change.Edit;
import io.trivet.storage.change.MirrorPart;
import io.trivet.storage.change.PartEncoder;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A Trivet site as a target. It divides each batch into one part per shard, and no shard applies
/// its part before all have stored theirs (M5, M6).
///
/// One batch is in flight while the next is built. A large part is stored in several chunks, so
/// only the mirror's disks limit a change.
public final class MirrorTarget implements LinkTarget {
  private static final int FULL_PART_BYTES = 512 << 10;
  private static final int CHUNK_BYTES = 768 << 10;

  private static final class ShardPart {
    final PartEncoder encoder = new PartEncoder();
    int storedChunks;
  }

  private final SiteLink link;
  private final Map<Integer, ShardPart> parts = new TreeMap<>();
  private final BatchEdits edits = new BatchEdits();
  private KeyScope scope = KeyScope.ALL;
  private long committedBatch;
  private boolean isInFlight;
  private boolean isApplied;
  private boolean isFull;

  /// The caller still owns the site.
  public MirrorTarget(SiteLink link) {
    this.link = link;
  }

  public SiteLink link() {
    return link;
  }

  @Override
  public String name() {
    return link.name();
  }

  @Override
  public LinkSurvey refresh() throws IOException {
    awaitStored();
    return link.refresh();
  }

  @Override
  public LinkSurvey known() {
    return link.known();
  }

  @Override
  public void update(UnaryOperator<LinkState> change) throws IOException {
    awaitStored();
    link.update(change);
  }

  @Override
  public Change.Restart resolve() throws IOException {
    LinkRecord.Inbound complete = known().newestComplete();
    boolean hasParts = false;
    for (LinkRecord shard : known().records()) {
      LinkRecord.Inbound own = shard.inbound();

      if (!own.newest().equals(complete)
          && (own.isPartlyApplied() || !own.abandoned().newest().equals(complete))) {
        throw BrokenLinkException.needsReseed(
            "a shard of " + name() + " has lost a batch that another has applied");
      }
      hasParts |= !own.equals(complete);
    }
    scope = known().state().scope();
    committedBatch = complete.batch();
    if (hasParts) {
      apply(true);
    }
    isApplied = true;
    return new Change.Restart(complete.position(), 0);
  }

  @Override
  public boolean hasKeys(KeyScope wanted) throws IOException {
    boolean[] isFound = {false};
    for (int database :
        IntStream.concat(IntStream.of(Edit.LIBRARIES), databases())
            .filter(wanted::touches)
            .toArray()) {
      listKeys(database, () -> !isFound[0], key -> isFound[0] |= wanted.contains(database, key));
    }
    return isFound[0];
  }

  private IntStream databases() {
    return IntStream.range(
        0, link.reports().stream().mapToInt(LinkReport::databases).min().orElseThrow());
  }

  @Override
  public void clear() throws IOException {
    List<Edit> deletions =
        new ArrayList<>(databases().filter(scope::touches).mapToObj(Edit.Flush::new).toList());
    if (scope.isAll()) {
      deletions.add(Edit.Effect.delete(Edit.LIBRARIES, Libraries.KEY));
    }
    add(new Change(0, deletions, null));
  }

  @Override
  public void add(Change change) throws IOException {
    for (Edit edit : change.edits()) {
      switch (edit) {
        case Edit.Effect each when each.database() == Edit.LIBRARIES ->
            sinkOf(each).visit(each.effect());
        case Edit.Effect each -> ValueEffects.divide(each.effect(), sinkOf(each));
        case Edit.Put put -> put.effects().forEach(sinkOf(put));
        case Edit.Copy copy -> edits.copiedValue(copy, this::export, sinkOf(copy));
        case Edit.Flush flush -> flush(flush);
        case Edit.Swap swap -> link.reports().forEach(shard -> partOf(shard).encoder.swap(swap));
      }
      edits.add(edit);
    }
    for (ShardPart part : parts.values()) {
      part.encoder.endChange();
      isFull |= part.encoder.bytes() >= FULL_PART_BYTES;
    }
  }

  private Visitor<EffectRecord> sinkOf(Edit.OfKey edit) {
    List<LinkReport> shards =
        edit.database() == Edit.LIBRARIES ? link.reports() : List.of(ownerOf(edit.key()));
    return effect -> {
      for (LinkReport shard : shards) {
        add(shard, new Edit.Effect(edit.database(), edit.key(), effect));
      }
    };
  }

  private void add(LinkReport shard, Edit.Effect edit) throws IOException {
    ShardPart part = partOf(shard);
    if (part.encoder.bytes() >= CHUNK_BYTES && part.encoder.mayEndBefore(edit)) {
      awaitStored();
      link.site().call(shard.shard(), stage(shard, null));
      part.storedChunks++;
      isFull = true;
    }
    part.encoder.add(edit);
  }

  private void flush(Edit.Flush flush) throws IOException {
    if (flush.database() >= databases().count()) {
      return;
    }
    if (flush.isWhole() && scope.containsAllOf(flush.database())) {
      link.reports().forEach(shard -> partOf(shard).encoder.flush(flush.database()));
      return;
    }
    settle();
    isFull = true;
    edits.flushedKeys(
        flush,
        scope,
        (database, keys) -> listKeys(database, () -> true, keys),
        key -> add(ownerOf(key), Edit.Effect.delete(flush.database(), key)));
  }

  private void listKeys(int database, BooleanSupplier continues, Visitor<Bytes> keys)
      throws IOException {
    for (LinkReport shard : link.reports()) {
      long cursor = 0;
      do {
        List<Bytes> page = link.site().call(shard.shard(), new LinkRequest.Keys(database, cursor));
        cursor = Long.parseLong(page.getFirst().toString());
        for (Bytes key : page.subList(1, page.size())) {
          keys.visit(key);
        }
      } while (cursor != 0 && continues.getAsBoolean());
    }
  }

  private void export(DatabaseKey key, Visitor<EffectRecord> sink) throws IOException {
    settle();
    LinkReport shard = ownerOf(key.key());
    long cursor = 0;
    do {
      List<Bytes> page =
          link.site()
              .call(
                  shard.shard(),
                  new LinkRequest.Export(link.basis(shard), key.database(), key.key(), cursor));
      cursor = Long.parseLong(page.getFirst().toString());
      for (Edit edit :
          page.getLast().isEmpty() ? List.<Edit>of() : MirrorPart.decode(page.getLast()).edits()) {
        sink.visit(((Edit.Effect) edit).effect());
      }
    } while (cursor != 0);
  }

  private LinkReport ownerOf(Bytes key) {
    List<LinkReport> shards = link.reports();
    int slot = shards.size() == 1 ? 0 : shards.getFirst().keys().rules().slotOf(key);
    int index = 0;
    while (!shards.get(index).keys().slots().contains(slot)) {
      index++;
    }
    return shards.get(index);
  }

  private ShardPart partOf(LinkReport shard) {
    return parts.computeIfAbsent(shard.shard(), _ -> new ShardPart());
  }

  private LinkRequest stage(LinkReport shard, @Nullable SourcePosition position) {
    ShardPart part = partOf(shard);
    return new LinkRequest.Stage(
        link.basis(shard), committedBatch + 1, part.storedChunks, part.encoder.take(), position);
  }

  @Override
  public boolean isEmpty() {
    return !isFull && parts.values().stream().allMatch(part -> part.encoder.bytes() == 0);
  }

  @Override
  public boolean isFull() {
    return isFull;
  }

  @Override
  public void commit(SourcePosition position) throws IOException {
    awaitStored();
    link.sendToAll(shard -> stage(shard, position));
    parts.values().forEach(part -> part.storedChunks = 0);
    edits.clear();
    committedBatch++;
    isInFlight = true;
    isApplied = false;
    isFull = false;
  }

  @Override
  public void awaitStored() throws IOException {
    if (isInFlight) {
      link.receiveFromAll();
      isInFlight = false;
    }
  }

  @Override
  public void settle() throws IOException {
    if (!isApplied) {
      apply(false);
      isApplied = true;
    }
  }

  private void apply(boolean discardsLater) throws IOException {
    awaitStored();
    link.sendToAll(
        shard -> new LinkRequest.Apply(link.basis(shard), committedBatch, discardsLater));
    link.receiveFromAll();
  }

  @Override
  public void close() {
    parts.values().forEach(part -> part.encoder.close());
    parts.clear();
  }
}
