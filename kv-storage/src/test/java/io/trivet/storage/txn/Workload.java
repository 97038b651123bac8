package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamModel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Random changes of a keyspace, made on it and on a model at the same time.
///
/// Some keys are far longer than what they hold. Where the log takes small frames only, some
/// transactions are refused: they must leave nothing behind.
public final class Workload {

  /// Limits that collections pass early.
  public static final EncodingLimits SMALL =
      new EncodingLimits(3, 24, 3, 3, 3, 24, 3, 24, 3000, 3, 4096).with(96, new PageLimits(48, 3));

  private static final int ALL_CHANGES = 100;

  /// Of these the ones that need not know what a key holds.
  private static final int CHANGES_OF_ENTRIES = 35;

  /// Loads keys that a transaction missed.
  @FunctionalInterface
  public interface Loader {
    void load(List<ColdKey> keys) throws IOException;
  }

  private static final int LONG_KEY_BYTES = 150;

  private final RandomGenerator random;
  private final int keys;
  private final int maxValueBytes;

  /// Chance for the times of fields: its own, so that a seed makes the changes it always made.
  private final RandomGenerator timeRandom = new SplittableRandom(23);

  /// The same for function libraries.
  private final RandomGenerator libraryRandom = new SplittableRandom(29);

  private boolean flushes = true;
  private boolean leavesDueFields;
  private @Nullable StringEdits stringEdits;
  private @Nullable PagedEdits pagedEdits;
  private boolean isMostlyPaged;
  private int refused;

  public Workload(RandomGenerator random, int keys, int maxValueBytes) {
    this.random = random;
    this.keys = keys;
    this.maxValueBytes = maxValueBytes;
  }

  /// Leaves out FLUSHDB and SWAPDB.
  public Workload withoutFlushes() {
    flushes = false;
    return this;
  }

  /// Leaves fields behind whose time has passed: the model does not have them, and whoever meets
  /// them first logs their removal.
  public Workload withDueFields() {
    leavesDueFields = true;
    return this;
  }

  /// Adds frames that edit strings of up to so many bytes in place.
  public Workload withStringEdits(int mostBytes) {
    stringEdits = new StringEdits(new SplittableRandom(random.nextLong()), mostBytes);
    return this;
  }

  /// Makes most frames those of [#withPagedEdits], or not.
  public Workload mostlyPaged(boolean isTrue) {
    isMostlyPaged = isTrue;
    return this;
  }

  /// Adds frames that change a few large collections, which are deep trees under [#SMALL].
  public Workload withPagedEdits() {
    pagedEdits = new PagedEdits(new SplittableRandom(random.nextLong()), 36);
    return this;
  }

  /// The same with many renames, moves and copies.
  public Workload withTransfers() {
    pagedEdits = new PagedEdits(new SplittableRandom(random.nextLong()), 36).withManyTransfers();
    return this;
  }

  /// Transactions that did not fit into a frame.
  public int refused() {
    return refused;
  }

  /// Makes one frame of changes of one key, or of many of three; returns its sequence, 0 if nothing
  /// was changed.
  public long step(OwnedTxn txn, KeyspaceModel model, Loader loader, long nowMs)
      throws IOException {
    if (stringEdits != null && stringEdits.isNext()) {
      return stringEdits.step(txn, model, loader, nowMs);
    }
    if (pagedEdits != null && (pagedEdits.isNext() || (isMostlyPaged && random.nextInt(4) > 0))) {
      return pagedEdits.step(txn, model, loader, nowMs);
    }
    if (libraryRandom.nextInt(25) == 0) {
      return changeLibrary(txn, model, loader, nowMs);
    }
    int database = random.nextInt(model.count());
    if (flushes && random.nextInt(40) == 0) {
      return rearrange(txn, model, database, nowMs);
    }
    Bytes[] chosen = new Bytes[random.nextInt(4) == 0 ? 3 : 1];
    int[] slots = new int[chosen.length];
    for (int i = 0; i < chosen.length; i++) {
      chosen[i] = key(random.nextInt(keys));
      slots[i] = Slot.of(chosen[i].array());
    }
    boolean usesValues = random.nextInt(4) != 0;
    int kinds = usesValues ? ALL_CHANGES : CHANGES_OF_ENTRIES;
    int otherDatabase =
        usesValues && random.nextInt(3) == 0 ? otherThan(database, model) : database;
    while (true) {
      txn.begin(database, nowMs);
      txn.lock(slots, slots.length);
      List<ColdKey> missed;
      try {
        require(txn, otherDatabase, chosen, false, true);
        require(txn, database, chosen, usesValues, chosen.length == 1);
        if (chosen.length == 1 && database == otherDatabase) {
          change(txn, model, database, chosen[0], kinds, nowMs);
          if (leavesDueFields && usesValues) {
            makeFieldsDue(txn, model, database, chosen[0]);
          }
        } else {
          changeAllOrNothing(txn, model, database, otherDatabase, chosen, kinds, nowMs);
        }
        return txn.commit();
      } catch (ColdMissException e) {
        txn.commit();
        missed = e.keys();
      } finally {
        txn.unlock();
      }
      loader.load(missed.stream().map(key -> key.withMaxRowBytes(8)).toList()); // as among many
    }
  }

  /// Loads, replaces or deletes a library, which now and then is taken back.
  private long changeLibrary(OwnedTxn txn, KeyspaceModel model, Loader loader, long nowMs)
      throws IOException {
    Bytes name = Bytes.utf8("library" + libraryRandom.nextInt(2));
    Bytes code = Bytes.utf8("return " + libraryRandom.nextInt(1000));
    while (true) {
      KeyspaceModel before = model.copy();
      txn.begin(0, nowMs);
      txn.lock(Libraries.SLOT);
      txn.keepUndo();
      List<ColdKey> missed;
      try {
        if (libraryRandom.nextInt(3) == 0) {
          assertThat(txn.libraries().remove(name))
              .isEqualTo(model.libraries().remove(name) != null);
        } else {
          txn.libraries().put(name, code);
          model.libraries().put(name, code);
        }
        if (libraryRandom.nextInt(6) == 0) {
          txn.breakOff(new FrameTooLargeException(1, 1));
          model.become(before);
        }
        return txn.commit();
      } catch (ColdMissException e) {
        txn.commit();
        missed = e.keys();
      } finally {
        txn.unlock();
      }
      loader.load(missed);
    }
  }

  /// One field stays: a hash without any would count among the keys until it is met.
  private void makeFieldsDue(OwnedTxn txn, KeyspaceModel model, int database, Bytes key) {
    KeyspaceModel.Held held = model.get(database, key);
    if (held == null
        || held.value() instanceof Scores
        || !(held.value() instanceof TreeMap<?, ?> fields)) {
      return;
    }
    TreeMap<?, ?> rest = (TreeMap<?, ?>) fields.clone();
    HashEditor editor = txn.edit(CollectionType.HASH, key);
    while (rest.size() > 1 && timeRandom.nextInt(3) != 0) {
      editor.expireAt((Bytes) rest.pollLastEntry().getKey(), 1 + timeRandom.nextInt(3));
    }
    model.put(database, key, rest, held.expiresAtMs());
  }

  private static void require(
      OwnedTxn txn, int database, Bytes[] keys, boolean withValues, boolean isAlone) {
    txn.useDatabase(database);
    for (Bytes key : keys) {
      if (withValues) {
        ColdPages.requireWhole(txn, key);
      } else if (isAlone) {
        txn.requireMetadata(key);
      } else {
        txn.requireKnown(key);
      }
    }
  }

  private int otherThan(int database, KeyspaceModel model) {
    return (database + random.nextInt(model.count())) % model.count();
  }

  /// Copies or moves a key, to another name or another database.
  private void transfer(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes source, int other, Bytes target) {
    KeyspaceModel.Held held = model.get(database, source);
    if (held == null || (database == other && source.equals(target))) {
      return;
    }
    model.put(other, target, held.value(), held.expiresAtMs());
    if (random.nextBoolean()) {
      txn.copy(source, other, target);
    } else {
      txn.move(source, other, target);
      model.remove(database, source);
    }
  }

  /// Every third key has a slot of its own, the others share one.
  public static Bytes key(int number) {
    String name = (number % 3 == 0 ? "key:" : "{key}:") + number;
    return Bytes.utf8(name + (number % 5 == 4 ? ":".repeat(LONG_KEY_BYTES) : ""));
  }

  private void changeAllOrNothing(
      OwnedTxn txn,
      KeyspaceModel model,
      int database,
      int otherDatabase,
      Bytes[] keys,
      int kinds,
      long nowMs) {
    KeyspaceModel before = model.copy();
    txn.keepUndo();
    try {
      for (int round = random.nextInt(8); round >= 0; round--) {
        for (Bytes key : keys) {
          change(txn, model, database, key, kinds, nowMs);
        }
        if (kinds == ALL_CHANGES && random.nextInt(3) == 0) {
          Bytes target = keys[random.nextInt(keys.length)];
          transfer(txn, model, database, keys[0], otherDatabase, target);
        }
      }
    } catch (FrameTooLargeException e) {
      txn.breakOff(e);
      model.become(before);
      refused++;
    }
  }

  /// Flushes a database or exchanges two, which now and then is taken back.
  private long rearrange(OwnedTxn txn, KeyspaceModel model, int database, long nowMs) {
    KeyspaceModel before = model.copy();
    txn.begin(database, nowMs);
    txn.lockAll();
    txn.keepUndo();
    try {
      int other = (database + 1) % model.count();
      if (other == database || random.nextBoolean()) {
        txn.databases().flush(database);
        model.flush(database);
      } else {
        txn.databases().swap(database, other);
        model.swap(database, other);
      }
      if (random.nextInt(4) == 0) {
        txn.breakOff(new FrameTooLargeException(1, 1));
        model.become(before);
      }
      return txn.commit();
    } finally {
      txn.unlock();
    }
  }

  private void change(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, int choices, long nowMs) {
    KeyspaceModel.Held held = model.get(database, key);
    int choice = random.nextInt(choices);
    if (choice < 12) {
      txn.remove(key);
      model.remove(database, key);
    } else if (choice < 20 && held != null) {
      if (random.nextInt(8) == 0) {
        txn.expireAt(key, nowMs);
        model.remove(database, key);
        return;
      }
      long expiresAtMs = random.nextBoolean() ? 0 : nowMs + 1_000_000 + random.nextInt(1000);
      txn.expireAt(key, expiresAtMs);
      model.put(database, key, held.value(), expiresAtMs);
    } else if (choice < 35 || held == null) {
      create(txn, model, database, key);
    } else {
      grow(txn, model, database, key, held);
    }
  }

  private void create(OwnedTxn txn, KeyspaceModel model, int database, Bytes key) {
    txn.remove(key);
    switch (random.nextInt(6)) {
      case 0 -> {
        Bytes value = value();
        long expiresAtMs = random.nextInt(3) == 0 ? 2_000_000_000_000L + random.nextInt(9) : 0;
        txn.putString(key, value, expiresAtMs);
        model.put(database, key, value, expiresAtMs);
      }
      case 1 -> list(txn, model, database, key, new KeyspaceModel.Held(List.of(), 0));
      case 2 -> hash(txn, model, database, key, new KeyspaceModel.Held(Map.of(), 0));
      case 3 -> set(txn, model, database, key, new KeyspaceModel.Held(Set.of(), 0));
      case 5 -> stream(txn, model, database, key, new KeyspaceModel.Held(StreamModel.empty(), 0));
      default -> zset(txn, model, database, key, new KeyspaceModel.Held(new Scores(), 0));
    }
  }

  private void grow(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    switch (held.value()) {
      case Bytes _ when random.nextBoolean() -> {
        Bytes value = value();
        txn.putString(key, value);
        model.put(database, key, value, 0);
      }
      case Bytes old -> {
        Bytes added = value();
        int offset = random.nextBoolean() ? old.length() : random.nextInt(old.length() + 9);
        byte[] joined = Arrays.copyOf(old.array(), Math.max(old.length(), offset + added.length()));
        System.arraycopy(added.array(), 0, joined, offset, added.length());
        if (joined.length < 4 * maxValueBytes) {
          txn.putRange(key, offset, added);
          model.put(database, key, Bytes.of(joined), held.expiresAtMs());
        }
      }
      case List<?> _ -> list(txn, model, database, key, held);
      case StreamModel _ -> stream(txn, model, database, key, held);
      case Scores _ -> zset(txn, model, database, key, held);
      case Map<?, ?> _ -> hash(txn, model, database, key, held);
      default -> set(txn, model, database, key, held);
    }
  }

  @SuppressWarnings("unchecked")
  private void list(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    List<Bytes> list = new ArrayList<>((List<Bytes>) held.value());
    ListEditor editor = txn.edit(CollectionType.LIST, key);
    for (int i = random.nextInt(6); i >= 0; i--) {
      boolean isAgain = !list.isEmpty() && random.nextInt(3) == 0;
      Bytes element = isAgain ? list.get(random.nextInt(list.size())) : value();
      switch (list.isEmpty() ? random.nextInt(2) : random.nextInt(8)) {
        case 0 -> {
          editor.pushFirst(element);
          list.addFirst(element);
        }
        case 1, 6 -> {
          editor.pushLast(element);
          list.addLast(element);
        }
        case 2 -> {
          int index = random.nextInt(list.size());
          editor.set(index, element);
          list.set(index, element);
        }
        case 3 -> {
          int index = random.nextInt(list.size() + 1);
          editor.insertAt(index, element);
          list.add(index, element);
        }
        case 4 -> {
          boolean first = random.nextBoolean();
          for (Bytes popped : editor.pop(first, 1 + random.nextInt(3))) {
            assertThat(popped).isEqualTo(list.remove(first ? 0 : list.size() - 1));
          }
        }
        case 5 -> {
          int count = random.nextInt(5) - 2;
          assertThat(editor.remove(count, element)).isEqualTo(remove(list, count, element));
        }
        default -> {
          int to = random.nextInt(list.size() + 1);
          int from = random.nextInt(to + 1);
          editor.trim(from, to);
          list = new ArrayList<>(list.subList(from, to));
        }
      }
    }
    keep(model, database, key, list.isEmpty() ? null : List.copyOf(list), held);
  }

  /// What LREM does.
  static int remove(List<Bytes> list, int count, Bytes element) {
    List<Bytes> rest = count < 0 ? list.reversed() : list;
    int removed = 0;
    while ((count == 0 || removed < Math.abs(count)) && rest.remove(element)) {
      removed++;
    }
    return removed;
  }

  @SuppressWarnings("unchecked")
  private void hash(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    TreeMap<Bytes, KeyspaceModel.Held> hash =
        new TreeMap<>((Map<Bytes, KeyspaceModel.Held>) held.value());
    HashEditor editor = txn.edit(CollectionType.HASH, key);
    for (int i = random.nextInt(6); i >= 0; i--) {
      Bytes field = member();
      if (random.nextInt(3) == 0) {
        editor.remove(field);
        hash.remove(field);
      } else {
        hash.put(field, put(editor, field, value(), hash.get(field)));
      }
    }
    if (!hash.isEmpty() && timeRandom.nextInt(3) == 0) {
      Bytes field = List.copyOf(hash.keySet()).get(timeRandom.nextInt(hash.size()));
      long expiresAtMs =
          timeRandom.nextInt(4) == 0 ? 0 : 4_000_000_000_000L + timeRandom.nextInt(9);
      editor.expireAt(field, expiresAtMs);
      hash.put(field, new KeyspaceModel.Held(hash.get(field).value(), expiresAtMs));
    }
    keep(model, database, key, hash.isEmpty() ? null : hash, held);
  }

  private KeyspaceModel.Held put(
      HashEditor editor, Bytes field, Bytes value, KeyspaceModel.@Nullable Held former) {
    if (former != null && timeRandom.nextBoolean()) {
      editor.putKeepingExpiry(field, value);
      return new KeyspaceModel.Held(value, former.expiresAtMs());
    }
    editor.put(field, value);
    return new KeyspaceModel.Held(value, 0);
  }

  @SuppressWarnings("unchecked")
  private void set(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    TreeSet<Bytes> set = new TreeSet<>((Set<Bytes>) held.value());
    SetEditor editor = txn.edit(CollectionType.SET, key);
    for (int i = random.nextInt(6); i >= 0; i--) {
      Bytes member = random.nextInt(4) == 0 ? Bytes.utf8("" + random.nextInt(9)) : member();
      if (random.nextInt(3) == 0) {
        editor.remove(member);
        set.remove(member);
      } else {
        editor.add(member);
        set.add(member);
      }
    }
    keep(model, database, key, set.isEmpty() ? null : set, held);
  }

  private void zset(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    Scores scores = new Scores();
    scores.putAll((Scores) held.value());
    ZSetEditor editor = txn.edit(CollectionType.ZSET, key);
    for (int i = random.nextInt(6); i >= 0; i--) {
      Bytes member = member();
      if (random.nextInt(3) == 0) {
        editor.remove(member);
        scores.remove(member);
      } else {
        double score = random.nextInt(100) / 8.0;
        editor.put(member, score);
        scores.put(member, score);
      }
    }
    keep(model, database, key, scores.isEmpty() ? null : scores, held);
  }

  private void stream(
      OwnedTxn txn, KeyspaceModel model, int database, Bytes key, KeyspaceModel.Held held) {
    StreamModel stream = (StreamModel) held.value();
    StreamEditor editor = txn.edit(CollectionType.STREAM, key);
    for (int i = random.nextInt(10); i >= 0; i--) {
      StreamChange change = stream.randomChange(random, this::value);
      editor.apply(change);
      stream = stream.after(change);
    }
    keep(model, database, key, stream, held);
  }

  private static void keep(
      KeyspaceModel model,
      int database,
      Bytes key,
      @Nullable Object value,
      KeyspaceModel.Held held) {
    if (value == null) {
      model.remove(database, key);
    } else {
      model.put(database, key, value, held.expiresAtMs());
    }
  }

  private Bytes member() {
    return Bytes.utf8("member" + random.nextInt(24));
  }

  private Bytes value() {
    byte[] bytes = new byte[random.nextInt(maxValueBytes)];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }

  /// Members with their scores: a type of its own, to tell it from a hash.
  static final class Scores extends TreeMap<Bytes, Double> {
    private static final long serialVersionUID = 1;
  }
}
