package io.trivet.storage.value;

import static io.trivet.storage.value.StoredRows.digest;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.page.CountingMeter;
import io.trivet.storage.page.PageSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replay names the pages of a whole frame first, and can read none after that; nor can an undo.
/// So random series of changes run here on cold collections without a reader, beside a packed twin.
final class PageNeedsTest {
  private static final int SERIES = 150;
  private static final int NAMES = 200;
  private static final EncodingLimits TINY =
      TestLimits.tiny(new EncodingLimits(0, 64, 4, 0, 0, 64, 0, 64, 3000, 100, 4096));
  private static final EncodingLimits PACKED =
      new EncodingLimits(999, 64, -5, 999, 999, 64, 999, 64, 3000, 100, 4096);

  /// `apply` returns what takes it back.
  private record Change<V>(Consumer<V> want, BiFunction<V, EncodingLimits, Runnable> apply) {}

  private final StoredRows rows = new StoredRows();
  private final CountingMeter meter = new CountingMeter();
  private Random random;
  private Consumer<CollectionValue> beforeNaming = _ -> {};
  private Consumer<CollectionValue> afterNaming = _ -> {};
  private ListNeeds needs;
  private int fields;
  private boolean expiresFields;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aListNeedsOnlyWhatItsNeedsName(long seed) {
    ListValue twin = ListValue.create();
    beforeNaming = list -> needs = new ListNeeds((ListValue) list);
    run(seed, twin, ListValue.create(), () -> insert(twin.size()), () -> listChange(twin.size()));
  }

  private Change<ListValue> listChange(int size) {
    int index = random.nextInt(size + 1);
    int count = Math.min(size, random.nextInt(9));
    boolean isFirst = random.nextBoolean();
    Bytes element = name();
    return switch (index == size ? 0 : random.nextInt(7)) {
      case 0 -> insert(isFirst ? 0 : size);
      case 1, 2 -> insert(index);
      case 3 -> remove(index, index + 1, _ -> needs.remove(index, index + 1));
      case 4 ->
          remove(
              isFirst ? 0 : size - count, isFirst ? count : size, _ -> needs.pop(isFirst, count));
      case 5 ->
          new Change<>(
              _ -> needs.range(index, index + 1),
              (list, limits) -> {
                Bytes former = list.get(index);
                list.set(index, element, limits);
                return () -> list.set(index, former, limits);
              });
      default ->
          random.nextInt(10) == 0
              ? trim(index, isFirst ? index : index + 1)
              : trim(isFirst ? 0 : index / 4, size - random.nextInt(size / 4 + 1));
    };
  }

  private Change<ListValue> insert(int index) {
    Bytes element = name();
    return new Change<>(
        _ -> needs.insert(index),
        (list, limits) -> {
          list.insertAt(index, element, limits);
          return () -> list.removeAt(index, limits);
        });
  }

  private static Change<ListValue> remove(int from, int to, Consumer<ListValue> want) {
    return new Change<>(
        want,
        (list, limits) -> {
          List<Bytes> removed = new ArrayList<>();
          while (removed.size() < to - from) {
            removed.add(list.removeAt(from, limits));
          }
          return () -> removed.reversed().forEach(element -> list.insertAt(from, element, limits));
        });
  }

  private Change<ListValue> trim(int from, int to) {
    return new Change<>(
        _ -> needs.trim(from, to),
        (list, limits) -> {
          ListValue.Trimmed end = list.trim(false, list.size() - to, true, limits);
          ListValue.Trimmed start = list.trim(true, from, true, limits);
          return () -> {
            list.putBack(start, limits);
            list.putBack(end, limits);
          };
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aHashNeedsOnlyItsFieldsAndItsFirstTimes(long seed) {
    HashValue twin = HashValue.create();
    beforeNaming =
        _ -> {
          fields = 0;
          expiresFields = false;
        };
    afterNaming =
        value -> {
          if (expiresFields) {
            ((HashValue) value).wantFirstToExpire(fields);
          } else if (fields > 1) {
            ((HashValue) value).wantFirstTimes(fields + 1);
          }
        };
    run(seed, twin, HashValue.create(), () -> put(name(), name()), () -> hashChange(twin));
  }

  private Change<HashValue> hashChange(HashValue twin) {
    List<Bytes> first = twin.firstToExpire(3);
    Bytes field =
        first.isEmpty() || random.nextInt(3) > 0 ? name() : first.get(random.nextInt(first.size()));
    long atMs = random.nextInt(50);
    int count = random.nextInt(1, 4);
    return switch (random.nextInt(12)) {
      case 0, 1 -> put(field, name());
      case 2 -> fieldChange(field, HashValue.NEVER, (hash, _) -> hash.remove(field));
      case 3 ->
          new Change<>(
              _ -> {
                fields += count;
                expiresFields = true;
              },
              (hash, limits) ->
                  Undo.each(
                      hash.firstToExpire(count),
                      due ->
                          fieldChange(due, 0, (_, _) -> hash.remove(due))
                              .apply
                              .apply(hash, limits)));
      default -> fieldChange(field, atMs, (hash, _) -> hash.expireAt(field, atMs));
    };
  }

  private Change<HashValue> put(Bytes field, Bytes value) {
    return fieldChange(field, HashValue.NEVER, (hash, limits) -> hash.put(field, value, limits));
  }

  private Change<HashValue> fieldChange(
      Bytes field, long atMs, BiFunction<HashValue, EncodingLimits, Boolean> change) {
    return new Change<>(
        hash -> {
          fields++;
          hash.want(field, atMs);
        },
        (hash, limits) -> {
          Bytes former = hash.get(field);
          long formerMs = hash.expiresAtMs(field);
          var _ = change.apply(hash, limits);
          return () -> {
            if (former == null) {
              hash.remove(field);
            } else {
              hash.put(field, former, limits);
              hash.expireAt(field, formerMs);
            }
          };
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aSortedSetNeedsOnlyItsMembersWithTheirScores(long seed) {
    run(
        seed,
        ZSetValue.create(),
        ZSetValue.create(),
        () -> score(1),
        () -> score(random.nextInt(3)));
  }

  /// A weight of 0 removes a member.
  private Change<ZSetValue> score(int weight) {
    Bytes member = name();
    double score = weight == 0 ? Double.NaN : weight * random.nextInt(-9, 9);
    return new Change<>(
        weight == 0 ? zset -> zset.want(member) : zset -> zset.want(member, score),
        (zset, limits) -> {
          double former = zset.scoreOr(member, Double.NaN);
          score(zset, member, score, limits);
          return () -> score(zset, member, former, limits);
        });
  }

  private static void score(ZSetValue zset, Bytes member, double score, EncodingLimits limits) {
    if (Double.isNaN(score)) {
      zset.remove(member);
    } else {
      zset.put(member, score, limits);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1})
  void aSetNeedsOnlyItsMembers(long seed) {
    run(seed, SetValue.create(), SetValue.create(), this::toggle, this::toggle);
  }

  private Change<SetValue> toggle() {
    Bytes member = name();
    return new Change<>(
        set -> set.want(member),
        (set, limits) -> {
          Runnable toggle =
              () -> assertThat(set.add(member, limits) || set.remove(member)).isTrue();
          toggle.run();
          return toggle;
        });
  }

  private Bytes name() {
    int number = random.nextInt(NAMES);
    return Bytes.utf8(number % 4 == 0 ? "" + number : "n".repeat(number % 37) + number);
  }

  private <V extends CollectionValue> void run(
      long seed, V twin, V value, Supplier<Change<V>> growth, Supplier<Change<V>> changes) {
    random = new Random(seed);
    int coldSeries = 0;
    for (int series = 0; series < SERIES; series++) {
      while (twin.size() < NAMES / 3) {
        Change<V> change = growth.get();
        var _ = change.apply.apply(twin, PACKED);
        var _ = change.apply.apply(value, TINY);
      }
      value.paged().pages().useNativeMemory(meter);
      rows.store(value);
      rows.evict(value, Integer.MAX_VALUE);
      coldSeries += runSeries(twin, value, changes) ? 1 : 0;
      value.repair(TINY);
      rows.store(value);
      assertThat(digest(value)).as("series %d", series).isEqualTo(digest(twin));
      if (value instanceof HashValue hash && twin instanceof HashValue packed) {
        assertThat(hash.firstExpiryMs()).isEqualTo(packed.firstExpiryMs());
        assertThat(hash.dueCount(25)).isEqualTo(packed.dueCount(25));
        assertThat(hash.firstToExpire(9)).isEqualTo(packed.firstToExpire(9));
      }
    }
    assertThat(twin.isPacked()).isTrue();
    assertThat(coldSeries).isGreaterThan(SERIES / 2);
    if (!value.isPacked()) {
      assertThat(digest(rows.read(value.type()))).isEqualTo(digest(twin));
      value.paged().pages().free();
    }
    assertThat(List.of(meter.heapBytes(), meter.nativeBytes())).containsOnly(0L);
  }

  /// Returns whether some pages stayed cold.
  private <V extends CollectionValue> boolean runSeries(
      V twin, V value, Supplier<Change<V>> changes) {
    List<Change<V>> series = new ArrayList<>();
    List<Runnable> undo = new ArrayList<>();
    for (int left = random.nextInt(6); left >= 0; left--) {
      series.add(changes.get());
      undo.add(series.getLast().apply.apply(twin, PACKED));
    }
    PageSet pages = value.paged().pages();
    pages.require(() -> {
      beforeNaming.accept(value);
      series.forEach(change -> change.want.accept(value));
      afterNaming.accept(value);
    });
    pages.reader(null);
    boolean isPartlyCold = value.hasColdPages();
    series.forEach(change -> undo.add(change.apply.apply(value, TINY)));
    if (random.nextInt(3) == 0) {
      undo.reversed().forEach(Runnable::run);
    }
    return isPartlyCold;
  }
}
