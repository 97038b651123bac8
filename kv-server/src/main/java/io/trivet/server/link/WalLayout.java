package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a reader must know to interpret a shard's frames from some sequence on.
///
/// @param identityLimit a lower space that `databases` lacks belongs to the database of the same
///   number
/// @param databases the database of each other space
public record WalLayout(KeyOwnership keys, int identityLimit, Map<Integer, Integer> databases) {
  /// What [#databaseOf] returns for a space without a database.
  public static final int NO_DATABASE = -1;

  /// The layout of a primary's data.
  ///
  /// @param spaces of each database
  public static WalLayout of(KeyOwnership keys, List<Integer> spaces) {
    Map<Integer, Integer> moved = new TreeMap<>();
    int limit = 0;
    for (int database = 0; database < spaces.size(); database++) {
      if (spaces.get(database) == database) {
        limit = database + 1;
      } else {
        moved.put(spaces.get(database), database);
      }
    }
    return new WalLayout(keys, limit, moved);
  }

  /// The database of a space that is in use.
  public int databaseOf(int space) {
    return databases.getOrDefault(space, space < identityLimit ? space : NO_DATABASE);
  }

  /// The same with other slots.
  public WalLayout withSlots(SlotSpan slots) {
    return new WalLayout(new KeyOwnership(slots, keys.rules()), identityLimit, databases);
  }

  /// The layout after an effect.
  public WalLayout after(EffectRecord effect) {
    if (effect instanceof EffectRecord.AssignSpace(int space, int database)) {
      Map<Integer, Integer> next = new TreeMap<>(databases);
      next.values().removeIf(each -> each == database);
      next.put(space, database);
      return new WalLayout(keys, identityLimit, next);
    }
    if (effect instanceof EffectRecord.SetRules(Bytes text)) {
      return new WalLayout(
          new KeyOwnership(keys.slots(), PlacementRules.parse(text.toString())),
          identityLimit,
          databases);
    }
    return effect instanceof EffectRecord.KeepSlots keep ? withSlots(keep.slots()) : this;
  }

  void write(FieldWriter out) {
    keys.write(out);
    out.u32(identityLimit)
        .list(
            List.copyOf(databases.entrySet()),
            (to, each) -> to.u32(each.getKey()).u32(each.getValue()));
  }

  static WalLayout read(FieldReader<IOException> in) throws IOException {
    WalLayout layout = new WalLayout(KeyOwnership.read(in), in.u32(), new TreeMap<>());
    for (int left = in.u32(); left > 0; left--) {
      layout.databases.put(in.u32(), in.u32());
    }
    return layout;
  }
}
