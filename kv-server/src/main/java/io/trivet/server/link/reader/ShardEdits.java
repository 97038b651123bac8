package io.trivet.server.link.reader;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.KeyOwnership;
import io.trivet.server.link.WalLayout;
import io.trivet.storage.change.Edit;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates one shard's share of a change into [Edit]s, and drops what is outside the scope.
final class ShardEdits {
  private final KeyScope scope;
  private final StagedSpool staged;
  private final KeyOwnership keys;
  private final List<Edit> edits = new ArrayList<>(1);
  private boolean isInSwap;
  private boolean setsRules;
  private int merged;

  ShardEdits(KeyScope scope, StagedSpool staged, KeyOwnership keys) {
    this.scope = scope;
    this.staged = staged;
    this.keys = keys;
  }

  /// Adds a whole draft.
  ShardEdits addDraft(Bytes draft) throws IOException {
    for (DraftPart part : Draft.decodeParts(draft)) {
      add(
          EffectDecoder.decode(ByteBuffer.wrap(part.effects().array())),
          new WalLayout(keys, 0, part.databases()));
    }
    return this;
  }

  /// Adds effects.
  ///
  /// @param first the layout before them
  ShardEdits add(List<EffectRecord> effects, WalLayout first) throws IOException {
    WalLayout layout = first;
    for (EffectRecord effect : effects) {
      if (effect instanceof EffectRecord.AssignSpace assign) {
        assign(layout.databaseOf(assign.space()), assign.database());
        layout = layout.after(effect);
      } else if (effect instanceof EffectRecord.SetRules) {
        setsRules = true;
      } else if (changesKey(effect)) {
        add(effect, layout);
      }
    }
    return this;
  }

  /// A watermark only hides expired fields, which a target does by its clock.
  private static boolean changesKey(EffectRecord effect) {
    return !(effect instanceof EffectRecord.OfNothing
            || effect instanceof EffectRecord.KeepSlots
            || effect instanceof EffectRecord.HashWatermark)
        && effect.space() != TransactionRecords.SPACE
        && effect.space() != StagedValues.SPACE;
  }

  /// A flush assigns a new space, and a swap two that are in use.
  private void assign(int from, int database) {
    if (isInSwap) {
      isInSwap = false;
    } else if (from != WalLayout.NO_DATABASE) {
      isInSwap = from != database;
      if (isInSwap && (scope.touches(from) || scope.touches(database))) {
        edits.add(new Edit.Swap(database, from));
      }
    } else if (scope.touches(database)) {
      edits.add(new Edit.Flush(database));
    }
  }

  private void add(EffectRecord effect, WalLayout layout) throws IOException {
    int database =
        effect.space() == Libraries.SPACE ? Edit.LIBRARIES : layout.databaseOf(effect.space());
    if (database == WalLayout.NO_DATABASE) {
      throw BrokenLinkException.needsReseed("a frame changes a key of no known database");
    }
    if (scope.contains(database, effect.key())) {
      edits.add(
          effect instanceof EffectRecord.Transfer transfer
              ? transfer(database, transfer, layout)
              : new Edit.Effect(database, effect.key(), effect));
    }
  }

  private Edit transfer(int database, EffectRecord.Transfer effect, WalLayout layout)
      throws IOException {
    if (effect.sourceSpace() == StagedValues.SPACE) {
      return new Edit.Put(
          database, effect.key(), staged.effectsOf(effect.source(), effect.expiresAtMs()));
    }
    DatabaseKey source = new DatabaseKey(layout.databaseOf(effect.sourceSpace()), effect.source());
    if (!scope.contains(source.database(), source.key())) {
      throw BrokenLinkException.needsReseed(
          "a large collection was renamed or copied into the link's scope");
    }
    return new Edit.Copy(database, effect.key(), source, effect.isMove(), effect.expiresAtMs());
  }

  /// Joins the shares of one change. A flush or swap that all shards make becomes one edit.
  static List<Edit> merge(List<ShardEdits> shares) throws IOException {
    List<Edit> all = new ArrayList<>(shares.getFirst().edits.size());
    while (true) {
      Edit next = null;
      for (ShardEdits share : shares) {
        Edit head = share.moveKeyEdits(all);
        if (head != null && (next == null || rank(head) < rank(next))) {
          next = head;
        }
      }
      if (next == null) {
        break;
      }
      moveDatabaseEdit(next, shares, all);
    }
    if (shares.getFirst().setsRules) { // a moved key leaves one shard, and arrives at another
      all.sort(
          Comparator.comparing(
              edit -> !(edit instanceof Edit.Effect(_, _, EffectRecord.Delete _))));
    }
    return all;
  }

  /// A shard logs no flush of an empty database, but every swap. FLUSHALL goes in ascending order.
  private static int rank(Edit edit) {
    return edit instanceof Edit.Flush flush ? flush.database() : Integer.MAX_VALUE;
  }

  /// Returns the flush or swap that follows, or null at the end.
  private @Nullable Edit moveKeyEdits(List<Edit> all) {
    for (; merged < edits.size() && edits.get(merged) instanceof Edit.OfKey edit; merged++) {
      if (edit.database() == Edit.LIBRARIES) { // every shard writes all of them
        all.removeIf(
            earlier -> earlier instanceof Edit.OfKey other && other.database() == Edit.LIBRARIES);
      }
      all.add(edit);
    }
    return merged < edits.size() ? edits.get(merged) : null;
  }

  private static void moveDatabaseEdit(Edit edit, List<ShardEdits> shares, List<Edit> all)
      throws IOException {
    List<ShardEdits> makers =
        shares.stream()
            .filter(share ->
                share.merged < share.edits.size() && share.edits.get(share.merged).equals(edit))
            .toList();
    makers.forEach(share -> share.merged++);
    boolean isEverywhere =
        KeyOwnership.coverAllSlots(makers.stream().map(share -> share.keys.slots()));
    KeyScope scope = shares.getFirst().scope;
    if (edit instanceof Edit.Swap(int one, int other)
        && !(isEverywhere && scope.containsAllOf(one) && scope.containsAllOf(other))) {
      throw BrokenLinkException.needsReseed("SWAPDB has exchanged only part of the link's keys");
    }
    if (!isEverywhere && edit instanceof Edit.Flush flush) {
      makers.forEach(share ->
          all.add(new Edit.Flush(flush.database(), share.keys.slots(), share.keys.rules())));
    } else {
      all.add(edit);
    }
  }
}
