package io.trivet.server.crossshard.protocol;

import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// The keys of the simulation, numbered in slot order and spread evenly. Even numbers are lists and
/// odd numbers are accounts. With three shards, shard 1 has keys 0 to 7, and so on.
final class SimKeys {
  static final int COUNT = 24;
  static final long OPENING_BALANCE = 100;
  static final long TOTAL = OPENING_BALANCE * COUNT / 2;

  private static final List<Bytes> NAMES =
      IntStream.range(0, COUNT).mapToObj(SimKeys::find).toList();
  private static final int[] SLOTS =
      NAMES.stream().mapToInt(name -> Slot.of(name.array())).toArray();

  private SimKeys() {}

  private static Bytes find(int key) {
    for (int suffix = 0; ; suffix++) {
      Bytes name = Bytes.utf8("k" + key + "-" + suffix);
      if (Slot.of(name.array()) * COUNT / Slot.COUNT == key) {
        return name;
      }
    }
  }

  static Bytes name(int key) {
    return NAMES.get(key);
  }

  static int number(Bytes name) {
    return NAMES.indexOf(name);
  }

  static int slot(int key) {
    return SLOTS[key];
  }

  static boolean isList(int key) {
    return key % 2 == 0;
  }

  /// Steps, results, drafts and versions are all sequences of numbers.
  static Bytes pack(List<Long> numbers) {
    ByteBuffer out = ByteBuffer.allocate(numbers.size() * Long.BYTES);
    numbers.forEach(out::putLong);
    return Bytes.of(out.array());
  }

  static ByteBuffer unpack(Bytes packed) {
    return ByteBuffer.wrap(packed.array());
  }
}
