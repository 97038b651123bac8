package io.trivet.storage.upkeep;

import static io.trivet.storage.upkeep.EvictionPolicy.ALLKEYS_LRU;
import static io.trivet.storage.upkeep.EvictionPolicy.NOEVICTION;
import static io.trivet.storage.upkeep.EvictionPolicy.VOLATILE_LRU;
import static io.trivet.storage.upkeep.EvictionPolicy.VOLATILE_TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A cache of which some keys are only on disk.
class ColdEvictionTest {

  /// So many keys fit, about.
  private static final int KEYS = 200;

  private static final int VALUE_BYTES = 960;
  private static final long KEY_BYTES = 1_050;
  private static final long LIMIT = KEYS * KEY_BYTES;
  private static final long HOUR_MS = 3_600_000;
  private static final int[] TAGS = tags(32);

  private SimCache cache = new SimCache(NOEVICTION, 0);

  ColdEvictionTest() throws IOException {}

  @AfterEach
  void close() {
    cache.close();
  }

  @ParameterizedTest
  @EnumSource(names = "NOEVICTION", mode = EnumSource.Mode.EXCLUDE)
  void doesNotGrowWithRestartsThatComeBeforeItIsFull(EvictionPolicy policy) throws IOException {
    for (int run = 0; run < 4; run++) {
      cache = cache.restart(policy, LIMIT);
      long before = cache.size();
      write("run" + run, KEYS * 3 / 4);
      cache.idle();
      assertThat(cache.evicted).hasSize((int) (before + KEYS * 3 / 4 - cache.size()));
      assertThat(cache.keyspace.evictedKeys()).isEqualTo(cache.evicted.size());
    }
    assertThat(cache.size()).isBetween(KEYS * 9L / 10, KEYS * 11L / 10);
  }

  @Test
  void aFullCacheKeepsItsKeysOverARestart() throws IOException {
    cache.configure(ALLKEYS_LRU, LIMIT);
    write("key", 2 * KEYS);
    cache.idle();
    long size = cache.size();
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.idle();
    assertThat(present("key", 0, 2 * KEYS)).isEqualTo(size);
    assertThat(cache.evicted).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "ALLKEYS_LRU, 1, 1000",
    "ALLKEYS_LFU, 1, 1000",
    "VOLATILE_LRU, 1, 50",
    "ALLKEYS_LFU, 2, 1000"
  })
  void hotKeysOutliveTheOthersAfterARestart(EvictionPolicy policy, int shrinkage, int maxKeys)
      throws IOException {
    cache.configure(policy, LIMIT);
    write("hot", KEYS / 10);
    write("cold", KEYS * 8 / 10);
    cache.turn(120_000);
    for (int i = 0; i < 30; i++) {
      present("hot", 0, KEYS / 10);
    }
    cache.turn(70_000);

    cache =
        cache
            .restartWithHistory(LIMIT / shrinkage, maxKeys)
            .restartWithHistory(LIMIT / shrinkage, maxKeys);
    cache.turn(1);
    write("new", KEYS / 2 / shrinkage);

    assertThat(cache.evicted).hasSizeGreaterThan(KEYS / 4);
    assertThat(cache.evicted).filteredOn(key -> key.contains("hot")).hasSizeLessThan(3);
  }

  @Test
  void aMissDoesNotReadTheDiskOnceTheKeysAreLoaded() throws IOException {
    write("key", KEYS / 2);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    assertThat(present("key", 0, KEYS)).isEqualTo(KEYS / 2);
    assertThat(cache.node.coldReader.loadedKeys()).isZero();
  }

  @Test
  void moreDataThanMemoryIsNotDeletedByAStartOrByReads() throws IOException {
    write("key", 4 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.idle();
    assertThat(present("key", 0, 4 * KEYS)).isEqualTo(4 * KEYS);
    cache.idle();
    assertThat(cache.size()).isEqualTo(4 * KEYS);
    assertThat(cache.usedBytes()).isLessThanOrEqualTo(LIMIT);
    long unloaded = cache.keyspace.cooledKeys();
    cache.idle();
    assertThat(cache.keyspace.cooledKeys()).as("while idle").isEqualTo(unloaded);
  }

  @Test
  void loadedKeysMoveBackToDiskWhenAnotherMemberClaimsTheirRoom() throws IOException {
    write("key", KEYS * 3 / 4);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.idle();
    assertThat(cache.coldKeys()).isZero();
    cache.otherBytes = LIMIT / 2;
    cache.idle();
    assertThat(cache.usedBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(cache.evicted).isEmpty();
  }

  @Test
  void overwritesThatAddNothingDeleteNothing() throws IOException {
    write("key", 4 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    present("key", 0, 10);
    for (int i = 0; i < 40; i++) {
      write("key", 10);
    }
    assertThat(cache.size()).isEqualTo(4 * KEYS);
  }

  @Test
  void aChangeOfPolicyShrinksTheDataSetInProportionToWrites() throws IOException {
    cache.configure(NOEVICTION, LIMIT);
    write("old", 4 * KEYS);
    cache.configure(ALLKEYS_LRU, LIMIT);
    cache.idle();
    assertThat(cache.evicted).isEmpty();
    write("first", 20);
    cache.idle();
    // Tombstones can grow a table, and that evicts more keys than the writes have added.
    int mostPerWrite = EvictionAllowance.WAL_FACTOR * (EvictionAllowance.DISK_FACTOR + 1);
    assertThat(cache.evicted.size()).isBetween(20, 20 * mostPerWrite);
    write("second", KEYS / 2);
    cache.idle();
    assertThat(cache.coldKeys()).isZero();
    assertThat(cache.size()).isBetween(KEYS * 9L / 10, KEYS * 11L / 10);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_LFU", "ALLKEYS_RANDOM", "VOLATILE_LRU"})
  void keysThatWereNotUsedSinceGoFirst(EvictionPolicy policy) throws IOException {
    write("key", 3 * KEYS);
    cache = cache.restart(policy, LIMIT);
    present("key", 0, KEYS / 5);
    write("new", KEYS * 2 / 5);
    cache.idle();
    assertThat(cache.size()).isLessThan(KEYS * 11L / 10);
    assertThat(present("key", 0, KEYS / 5)).isGreaterThan(KEYS / 5 - 3);
    assertThat(present("new", 0, KEYS * 2 / 5)).isGreaterThan(KEYS * 2 / 5 - 3);
  }

  @Test
  void aVolatilePolicyNeitherLoadsNorDeletesPersistentKeys() throws IOException {
    write("lasting", 2 * KEYS, _ -> KeyspaceTxn.NEVER);
    write("old", 2 * KEYS);
    cache = cache.restart(VOLATILE_LRU, LIMIT);
    write("new", KEYS / 2);
    cache.idle();
    assertThat(cache.coldKeys()).isEqualTo(2 * KEYS);
    assertThat(cache.size() - 2 * KEYS).isBetween(KEYS * 8L / 10, KEYS * 11L / 10);
    assertThat(present("lasting", 0, 2 * KEYS)).isEqualTo(2 * KEYS);
  }

  @Test
  void volatileTtlKeepsWhatExpiresLastWhereverItIs() throws IOException {
    long soonMs = cache.node.clock.wallMs() + HOUR_MS;
    write("old", 3 * KEYS, number -> soonMs + number * 1_000L);
    cache = cache.restart(VOLATILE_TTL, LIMIT);
    write("new", KEYS, _ -> soonMs - 1);
    cache.idle();
    assertThat(cache.size()).isLessThan(KEYS * 11L / 10);
    assertThat(present("old", 5 * KEYS / 2, 3 * KEYS)).isGreaterThan(KEYS / 2 - 5);
    assertThat(present("old", 0, KEYS)).isLessThan(5);
  }

  @Test
  void aPromotedStandbyEvictsWhatItHadMovedToDisk() throws IOException {
    cache.configure(ALLKEYS_LRU, LIMIT);
    cache.isPrimary = false;
    write("old", 2 * KEYS);
    cache.idle();
    assertThat(cache.size()).isEqualTo(2 * KEYS);
    cache.isPrimary = true;
    cache.idle();
    assertThat(cache.evicted).as("for writes from before the promotion").isEmpty();
    write("new", KEYS / 2);
    cache.idle();
    assertThat(cache.size()).isLessThan(KEYS * 11L / 10);
  }

  @Test
  void noevictionStopsTheShrinking() throws IOException {
    write("old", 4 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    write("first", 10);
    long size = cache.size();
    cache.configure(NOEVICTION, LIMIT);
    write("second", KEYS);
    assertThat(cache.size()).isEqualTo(size + KEYS);
  }

  @Test
  void aLoweredLimitEvictsWithoutWrites() throws IOException {
    write("key", 2 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.configure(ALLKEYS_LRU, LIMIT / 2);
    cache.idle();
    assertThat(cache.size()).isBetween(KEYS * 4L / 10, KEYS * 6L / 10);
  }

  @Test
  void aRaisedLimitLoadsMore() throws IOException {
    write("key", 2 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.configure(ALLKEYS_LRU, 3 * LIMIT);
    cache.idle();
    assertThat(cache.coldKeys()).isZero();
    assertThat(cache.size()).isEqualTo(2 * KEYS);
  }

  @Test
  void valuesThatAreFarLargerThanTheirFramesStayBounded() throws IOException {
    write("old", 2 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    for (int i = 0; i < 4 * KEYS; i++) {
      Bytes key = key("bitmap", i);
      cache.node.change(key.toString(), txn -> txn.putRange(key, VALUE_BYTES, Bytes.utf8("x")));
      turnAtTimes(i);
    }
    cache.idle();
    assertThat(cache.size()).isLessThan(KEYS * 11L / 10);
  }

  @Test
  void largeCollectionsCountWithAllTheirPages() throws IOException {
    for (int run = 0; run < 4; run++) {
      cache = cache.restart(ALLKEYS_LRU, LIMIT);
      for (int i = 0; i < 3; i++) {
        Bytes key = key("run" + run, i);
        cache.node.change(key.toString(), txn -> fill(txn.edit(CollectionType.LIST, key)));
        cache.turn(100);
      }
      cache.idle();
    }
    assertThat(cache.size()).as("lists of a fifth of the limit").isBetween(3L, 5L);
  }

  @Test
  void aKeyLargerThanTheLimitDoesNotHoldUpTheOthers() throws IOException {
    Bytes huge = Bytes.utf8(""); // in the first slot
    cache.node.change("", txn -> txn.putString(huge, Bytes.of(new byte[(int) (2 * LIMIT)])));
    write("old", KEYS / 2);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    cache.idle();
    assertThat(cache.coldKeys()).isEqualTo(1);
    write("new", KEYS);
    cache.idle();
    assertThat(cache.evicted).contains("");
  }

  @Test
  void slotsThatASplitDroppedAndFlushedDatabasesAreLeftAlone() throws IOException {
    write("old", 4 * KEYS);
    cache = cache.restart(ALLKEYS_LRU, LIMIT);
    try (OwnedTxn txn = new OwnedTxn(cache.keyspace, cache.node.log().appender())) {
      txn.begin(0, cache.node.clock.wallMs());
      txn.lockAll();
      txn.databases().keepSlots(new SlotSpan(Slot.COUNT / 2, Slot.COUNT), null);
      txn.commit();
      txn.unlock();
    }
    write(number -> Bytes.utf8("{a}new:" + number), KEYS / 2, _ -> KeyspaceTxn.NEVER);
    cache.idle();
    write(number -> Bytes.utf8("{a}newer:" + number), KEYS / 2, _ -> KeyspaceTxn.NEVER);
    cache.idle();
    assertThat(cache.size()).isLessThan(KEYS * 11L / 10);
    assertThat(cache.evicted).allMatch(key -> Slot.of(Bytes.utf8(key).array()) >= Slot.COUNT / 2);

    cache = cache.restart(ALLKEYS_LRU, LIMIT / 4);
    cache.node.flush(0);
    cache.idle();
    assertThat(cache.coldKeys()).isZero();
    assertThat(cache.evicted).isEmpty();
  }

  @Test
  void aCorruptRowIsSkipped() throws IOException {
    write("key", KEYS / 2);
    cache = cache.restart(NOEVICTION, LIMIT);
    Bytes key = key("key", 1);
    long order = cache.node.residence.order(key);
    byte[] row = new StoreKey().entry(0, Slot.of(key.array()), order, key.array()).copy();
    cache.node.store.damage(row, new byte[1]);
    cache.configure(ALLKEYS_LRU, LIMIT);
    cache.turn(1);
    cache.turn(60_000);
    assertThat(cache.coldKeys()).isEqualTo(1);
  }

  @Test
  void slowEvictionFreesItsTombstonesWhenItHasEnded() throws IOException {
    cache.configure(ALLKEYS_LRU, LIMIT);
    write("old", 2 * KEYS);
    cache.idle();
    int before = cache.checkpoints;
    for (int i = 0; i < 200; i++) {
      cache.node.set(key("new", i).toString(), "v".repeat(VALUE_BYTES));
      cache.turn(10);
    }
    assertThat(cache.checkpoints - before).isZero();
    cache.idle();
    assertThat(cache.usedBytes()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void everyKeyHasItsLastValueUnlessItsEvictionWasAnnounced() throws IOException {
    SplittableRandom random = new SplittableRandom(5);
    List<EvictionPolicy> policies = List.of(EvictionPolicy.values());
    Map<String, String> model = new HashMap<>();
    int evictions = 0;
    for (int i = 0; i < 4_000; i++) {
      String key = key("key", random.nextInt(3 * KEYS)).toString();
      int choice = random.nextInt(400);
      EvictionPolicy policy = policies.get(random.nextInt(policies.size()));
      if (choice == 0) {
        cache = cache.restart(policy, random.nextLong(LIMIT / 4, LIMIT));
      } else if (choice < 4) {
        cache.configure(choice == 1 ? NOEVICTION : policy, random.nextLong(LIMIT / 4, LIMIT));
      } else if (choice < 20) {
        cache.turn(random.nextInt(500));
      } else if (choice < 200) {
        assertThat(cache.node.get(key)).isEqualTo(model.get(key));
      } else {
        String value = i + "v".repeat(random.nextInt(2 * VALUE_BYTES));
        long expiresAtMs = i % 3 == 0 ? KeyspaceTxn.NEVER : cache.node.clock.wallMs() + HOUR_MS;
        cache.node.change(
            key, txn -> txn.putString(Bytes.utf8(key), Bytes.utf8(value), expiresAtMs));
        model.put(key, value);
      }
      evictions += cache.evicted.size();
      cache.evicted.forEach(each -> assertThat(model.remove(each)).isNotNull());
      cache.evicted.clear();
      assertThat(cache.size()).isEqualTo(model.size());
    }
    assertThat(evictions).isGreaterThan(KEYS);
  }

  private static void fill(ListEditor list) {
    for (int i = 0; i < KEYS / 5; i++) {
      list.pushLast(Bytes.of(new byte[VALUE_BYTES]));
    }
  }

  private void write(String prefix, int count) throws IOException {
    write(prefix, count, _ -> cache.node.clock.wallMs() + HOUR_MS);
  }

  private void write(String prefix, int count, IntToLongFunction expiry) throws IOException {
    write(number -> key(prefix, number), count, expiry);
  }

  private void write(IntFunction<Bytes> keys, int count, IntToLongFunction expiry)
      throws IOException {
    Bytes value = Bytes.of(new byte[VALUE_BYTES]);
    for (int i = 0; i < count; i++) {
      Bytes key = keys.apply(i);
      long expiresAtMs = expiry.applyAsLong(i);
      cache.node.change(key.toString(), txn -> txn.putString(key, value, expiresAtMs));
      turnAtTimes(i);
    }
    cache.turn(100);
  }

  /// Reads keys; returns how many exist.
  private long present(String prefix, int from, int to) throws IOException {
    long count = 0;
    for (int i = from; i < to; i++) {
      count += cache.node.get(key(prefix, i).toString()) == null ? 0 : 1;
      turnAtTimes(i);
    }
    cache.turn(100);
    return count;
  }

  private void turnAtTimes(int step) throws IOException {
    if (step % 20 == 19) {
      cache.turn(100);
    }
  }

  /// In few slots, so that their tables take little of the limit.
  private static Bytes key(String prefix, int number) {
    return Bytes.utf8("{" + TAGS[number % TAGS.length] + "}" + prefix + ":" + number);
  }

  /// Hash tags whose slots are evenly spaced: a sample prefers a slot that follows a long gap.
  private static int[] tags(int count) {
    int[] tags = new int[count];
    int gap = Slot.COUNT / count;
    for (int tag = 1, found = 0; found < count; tag++) {
      int slot = Slot.of(Bytes.utf8(Integer.toString(tag)).array());
      if (slot % gap < 8 && tags[slot / gap] == 0) {
        tags[slot / gap] = tag;
        found++;
      }
    }
    return tags;
  }
}
