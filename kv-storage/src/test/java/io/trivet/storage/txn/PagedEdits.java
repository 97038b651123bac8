package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.txn.KeyspaceModel.Held;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Random transactions on a few large collections, made on a keyspace and on a model.
///
/// Nothing is read ahead. As a client's does, a transaction runs until it meets a cold page, is
/// rolled back, and makes the same choices again when that page has been read.
public final class PagedEdits {
  /// After these it reads pages itself, as a server's worker does. No rollback can load the pages
  /// of a copy that its source has trimmed in the same transaction.
  private static final int MAX_BRIEF_ATTEMPTS = 1_000;

  private static final int MAX_ATTEMPTS = 2_000;

  /// The keys, of database 0. The first two share a slot.
  public static final List<Bytes> KEYS =
      List.of(
          Bytes.utf8("{paged}0"),
          Bytes.utf8("{paged}1"),
          Bytes.utf8("paged2"),
          Bytes.utf8("paged3"));

  private static final List<ValueType> TYPES =
      List.of(ValueType.LIST, ValueType.HASH, ValueType.SET, ValueType.ZSET);
  private static final long LATE_MS = 4_000_000_000_000L;

  /// One transaction in so many has transfers for most of its commands.
  private static final int TRANSFERS_EVERY = Integer.getInteger("trivet.transfersEvery", 12);

  private final SplittableRandom random;
  private final int elements;
  private boolean mayLast;
  private int transfersEvery = TRANSFERS_EVERY;
  private int rolledBackMisses;

  /// @param elements about the size of each collection
  public PagedEdits(SplittableRandom random, int elements) {
    this.random = random;
    this.elements = elements;
  }

  /// Some transactions read their pages themselves, and walk over whole collections.
  public PagedEdits withLasting() {
    mayLast = true;
    return this;
  }

  /// Many commands rename, move or copy a collection, also between the databases.
  public PagedEdits withManyTransfers() {
    transfersEvery = 1;
    return this;
  }

  /// Misses that came after a change of their transaction.
  public int rolledBackMisses() {
    return rolledBackMisses;
  }

  /// Whether the next frame of a workload is to be one of these.
  boolean isNext() {
    return random.nextInt(3) == 0;
  }

  /// Makes one frame; returns its sequence, 0 if nothing was changed.
  public long step(OwnedTxn txn, KeyspaceModel model, Workload.Loader loader, long nowMs)
      throws IOException {
    long seed = random.nextLong();
    boolean isLasting = mayLast && random.nextInt(4) == 0;
    List<Bytes> keys =
        KEYS.stream()
            .filter(key -> txn.keyspace().droppedSlots().kept().contains(Slot.of(key.array())))
            .toList();
    if (keys.isEmpty()) {
      return 0;
    }
    for (int attempt = 1; ; attempt++) {
      KeyspaceModel before = model.copy();
      txn.begin(0, nowMs);
      if (isLasting || attempt > MAX_BRIEF_ATTEMPTS) {
        txn.lasting();
      }
      txn.lock(KEYS.stream().mapToInt(key -> Slot.of(key.array())).toArray(), KEYS.size());
      List<ColdKey> missed = List.of();
      try {
        try {
          new Attempt(txn, model, keys, new SplittableRandom(seed)).run();
        } catch (ColdMissException | FrameTooLargeException | NoRoomException e) {
          missed = e instanceof ColdMissException miss ? miss.keys() : missed;
          rolledBackMisses += !missed.isEmpty() && txn.changedBytes() > 0 ? 1 : 0;
          txn.breakOff(e);
          model.become(before);
        }
        long sequence = txn.commit();
        if (missed.isEmpty()) {
          return sequence;
        }
      } finally {
        txn.unlock();
      }
      assertThat(attempt).as("attempts that miss %s", missed).isLessThan(MAX_ATTEMPTS);
      loader.load(missed);
    }
  }

  /// Deletes the collections of database 0 in one frame; returns as [#step] does.
  public static long removeAll(
      OwnedTxn txn, KeyspaceModel model, Workload.Loader loader, long nowMs) throws IOException {
    KeyspaceCheck check = new KeyspaceCheck(txn, loader);
    for (Bytes key : KEYS) {
      check.read(0, key, nowMs); // loads it
    }
    txn.begin(0, nowMs);
    txn.lock(KEYS.stream().mapToInt(key -> Slot.of(key.array())).toArray(), KEYS.size());
    try {
      for (Bytes key : KEYS) {
        txn.remove(key);
        model.remove(0, key);
      }
      return txn.commit();
    } finally {
      txn.unlock();
    }
  }

  /// One run of a transaction.
  private final class Attempt {
    private final OwnedTxn txn;
    private final KeyspaceModel model;
    private final List<Bytes> keys;
    private final SplittableRandom choices;
    private final boolean hasManyTransfers;

    Attempt(OwnedTxn txn, KeyspaceModel model, List<Bytes> keys, SplittableRandom choices) {
      this.keys = keys;
      this.txn = txn;
      this.model = model;
      this.choices = choices;
      this.hasManyTransfers = choices.nextInt(transfersEvery) == 0;
    }

    /// A single command, which has an undo only if its lookup keeps one, or else several.
    void run() {
      Bytes key = key();
      if (txn.isLasting() || choices.nextBoolean()) {
        boolean isRefused = choices.nextInt(4) == 0;
        txn.keepUndo();
        for (int i = choices.nextInt(5); i >= 0; i--) {
          command(choices.nextBoolean() ? key : key(), isRefused);
        }
        if (isRefused) {
          throw new FrameTooLargeException(1, 1);
        }
      } else {
        edit(key);
      }
      if (typeOf(key) == ValueType.HASH && model.get(0, key) != null && choices.nextInt(3) == 0) {
        makeFieldsDue(key);
      }
    }

    private Bytes key() {
      return keys.get(choices.nextInt(keys.size()));
    }

    /// @param isBold whether it will be rolled back, and so may destroy much
    private void command(Bytes key, boolean isBold) {
      txn.heap().nextCommand();
      Held held = model.get(0, key);
      if (hasManyTransfers && choices.nextInt(3) > 0) {
        rearrange(key, held);
        return;
      }
      switch (held == null ? -1 : choices.nextInt(isBold ? 10 : 70)) {
        case 0 -> {
          txn.remove(key);
          model.remove(0, key);
        }
        case 1, 2 -> transfer(key, Objects.requireNonNull(held), key());
        case 3 -> {
          long expiresAtMs = txn.nowMs() + 1_000_000;
          txn.expireAt(key, expiresAtMs);
          model.put(0, key, Objects.requireNonNull(held).value(), expiresAtMs);
        }
        case 4, 5, 6 -> shrink(key, choices.nextBoolean() ? choices.nextInt(3) : elements / 2);
        default -> edit(key);
      }
      if (txn.isLasting() && choices.nextInt(6) == 0) {
        compare(key());
      } else if (txn.isLasting() && choices.nextInt(4) == 0) {
        keys.forEach(this::compare); // evicts pages of one collection to read another
      }
    }

    private void compare(Bytes key) {
      Held held = model.get(0, key);
      CollectionValue value = txn.collection(key);
      assertThat(value == null ? null : KeyspaceCheck.plain(value))
          .isEqualTo(held == null ? null : held.value());
    }

    private void transfer(Bytes source, Held held, Bytes target) {
      if (source.equals(target)) {
        return;
      }
      if (choices.nextInt(hasManyTransfers ? 2 : 3) == 0) {
        txn.copy(source, 0, target);
        model.put(0, target, held.value(), held.expiresAtMs());
      } else {
        move(source, target);
      }
    }

    private void rearrange(Bytes key, @Nullable Held held) {
      switch (held == null ? 0 : choices.nextInt(10)) {
        case 0, 1 -> changeDatabase(key);
        case 2 -> swap(key, key(), key());
        case 3 -> {
          txn.putString(key, key);
          txn.remove(key);
          model.remove(0, key);
        }
        default -> transfer(key, Objects.requireNonNull(held), key());
      }
    }

    private void swap(Bytes one, Bytes other, Bytes spare) {
      move(one, spare);
      move(other, one);
      move(spare, other);
    }

    private void move(Bytes source, Bytes target) {
      Held held = model.get(0, source);
      if (held != null && !source.equals(target)) {
        txn.move(source, 0, target);
        model.put(0, target, held.value(), held.expiresAtMs());
        model.remove(0, source);
      }
    }

    /// Moves a key to database 1, or back from there.
    private void changeDatabase(Bytes key) {
      int from = model.get(1, key) == null ? 0 : 1;
      Held held = model.get(from, key);
      if (held != null) {
        txn.useDatabase(from);
        txn.move(key, 1 - from, key);
        txn.useDatabase(0);
        model.put(1 - from, key, held.value(), held.expiresAtMs());
        model.remove(from, key);
      }
    }

    private ValueType typeOf(Bytes key) {
      Held held = model.get(0, key);
      return switch (held == null ? key : held.value()) {
        case List<?> _ -> ValueType.LIST;
        case Workload.Scores _ -> ValueType.ZSET;
        case Map<?, ?> _ -> ValueType.HASH;
        case Set<?> _ -> ValueType.SET;
        default -> TYPES.get(KEYS.indexOf(key));
      };
    }

    @SuppressWarnings("unchecked") // by `typeOf`
    private <T> T content(Bytes key, T empty) {
      Held held = model.get(0, key);
      return held == null ? empty : (T) held.value();
    }

    private void keep(Bytes key, Object content, int size) {
      Held held = model.get(0, key);
      if (size == 0) {
        model.remove(0, key);
      } else {
        model.put(0, key, content, held == null ? 0 : held.expiresAtMs());
      }
    }

    /// Leaves at most so many elements.
    private void shrink(Bytes key, int size) {
      switch (typeOf(key)) {
        case LIST -> {
          List<Bytes> list = content(key, List.of());
          int left = Math.min(size, list.size());
          int from = choices.nextInt(list.size() - left + 1);
          txn.edit(CollectionType.LIST, key).trim(from, from + left);
          keep(key, List.copyOf(list.subList(from, from + left)), left);
        }
        case HASH -> {
          TreeMap<Bytes, Held> hash = new TreeMap<>(content(key, Map.<Bytes, Held>of()));
          HashEditor editor = txn.edit(CollectionType.HASH, key);
          while (hash.size() > size) {
            assertThat(editor.remove(hash.pollFirstEntry().getKey())).isTrue();
          }
          keep(key, hash, hash.size());
        }
        default -> edit(key);
      }
    }

    private void edit(Bytes key) {
      switch (typeOf(key)) {
        case LIST -> list(key);
        case HASH -> hash(key);
        case SET -> set(key);
        default -> zset(key);
      }
    }

    /// The changes of one command. A small collection is filled up, by additions only.
    private int changes(int size) {
      return size < elements / 2 ? elements - size : 1 + choices.nextInt(4);
    }

    private void list(Bytes key) {
      List<Bytes> list = new ArrayList<>(content(key, List.<Bytes>of()));
      ListEditor editor = txn.edit(CollectionType.LIST, key);
      int changes = changes(list.size());
      for (int i = 0; i < changes; i++) {
        boolean isFirst = choices.nextBoolean();
        int index = choices.nextInt(list.size() + 1);
        int choice = changes > 4 || index == list.size() ? 0 : choices.nextInt(14);
        if (choice < 5) {
          Bytes element = value(changes);
          if (isFirst) {
            editor.pushFirst(element);
          } else {
            editor.pushLast(element);
          }
          list.add(isFirst ? 0 : list.size(), element);
        } else {
          change(editor, list, choice, index, isFirst);
        }
      }
      keep(key, List.copyOf(list), list.size());
    }

    private void change(
        ListEditor editor, List<Bytes> list, int choice, int index, boolean isFirst) {
      Bytes element = choices.nextBoolean() ? list.get(choices.nextInt(list.size())) : value(1);
      switch (choice) {
        case 5, 6 -> {
          for (Bytes popped : editor.pop(isFirst, 1 + choices.nextInt(4))) {
            assertThat(popped).isEqualTo(isFirst ? list.removeFirst() : list.removeLast());
          }
        }
        case 7, 8 -> {
          assertThat(editor.value().get(index)).isEqualTo(list.set(index, element));
          editor.set(index, element);
        }
        case 9 -> {
          int from = Math.min(index, choices.nextInt(5));
          int to = Math.max(index + 1, list.size() - choices.nextInt(5));
          editor.trim(from, to);
          list.subList(to, list.size()).clear();
          list.subList(0, from).clear();
        }
        case 10 -> {
          int count = choices.nextInt(5) - 2;
          assertThat(editor.remove(count, element))
              .isEqualTo(Workload.remove(list, count, element));
        }
        default -> {
          editor.insertAt(index, element);
          list.add(index, element);
        }
      }
    }

    private void hash(Bytes key) {
      TreeMap<Bytes, Held> hash = new TreeMap<>(content(key, Map.<Bytes, Held>of()));
      HashEditor editor = txn.edit(CollectionType.HASH, key);
      int changes = changes(hash.size());
      for (int i = 0; i < changes; i++) {
        Bytes field = member();
        Held former = hash.get(field);
        if (changes <= 4 && choices.nextInt(3) == 0) {
          assertThat(editor.remove(field)).isEqualTo(hash.remove(field) != null);
          continue;
        }
        Bytes value = value(changes);
        long expiresAtMs = former != null && choices.nextBoolean() ? former.expiresAtMs() : 0;
        if (expiresAtMs == 0) {
          assertThat(editor.put(field, value)).isEqualTo(former == null);
        } else {
          editor.putKeepingExpiry(field, value);
        }
        if (choices.nextInt(changes > 4 ? 4 : 2) == 0) {
          expiresAtMs = LATE_MS + choices.nextInt(elements);
          editor.expireAt(field, expiresAtMs);
        }
        hash.put(field, new Held(value, expiresAtMs));
      }
      keep(key, hash, hash.size());
    }

    /// The model does not have them any more, and the next look at the hash removes them.
    private void makeFieldsDue(Bytes key) {
      TreeMap<Bytes, Held> hash = new TreeMap<>(content(key, Map.<Bytes, Held>of()));
      HashEditor editor = txn.edit(CollectionType.HASH, key);
      for (int i = 0; i < 4 && hash.size() > 1; i++) {
        Bytes field = member();
        if (hash.remove(field) != null) {
          editor.expireAt(field, HashValue.NEVER + 1 + choices.nextInt(3));
        }
      }
      keep(key, hash, hash.size());
    }

    private void set(Bytes key) {
      TreeSet<Bytes> set = new TreeSet<>(content(key, Set.<Bytes>of()));
      SetEditor editor = txn.edit(CollectionType.SET, key);
      int changes = changes(set.size());
      for (int i = 0; i < changes; i++) {
        Bytes member = member();
        if (changes <= 4 && choices.nextInt(3) == 0) {
          assertThat(editor.remove(member)).isEqualTo(set.remove(member));
        } else {
          assertThat(editor.add(member)).isEqualTo(set.add(member));
        }
      }
      keep(key, set, set.size());
    }

    private void zset(Bytes key) {
      Workload.Scores scores = new Workload.Scores();
      scores.putAll(content(key, Map.<Bytes, Double>of()));
      ZSetEditor editor = txn.edit(CollectionType.ZSET, key);
      int changes = changes(scores.size());
      for (int i = 0; i < changes; i++) {
        Bytes member = member();
        if (changes <= 4 && choices.nextInt(3) == 0) {
          assertThat(editor.remove(member)).isEqualTo(scores.remove(member) != null);
        } else {
          double score = choices.nextInt(elements) / 2.0;
          editor.put(member, score);
          scores.put(member, score);
        }
      }
      keep(key, scores, scores.size());
    }

    private Bytes member() {
      return Bytes.utf8("mem" + choices.nextInt(2 * elements));
    }

    /// Of a command with few changes, now and then one that is larger than a leaf.
    private Bytes value(int changes) {
      int length = changes <= 4 && choices.nextInt(8) == 0 ? 60 : 4;
      return Bytes.utf8("v".repeat(length) + choices.nextInt(1000));
    }
  }
}
