package io.trivet.storage.txn;

import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The code of the function libraries by their names, within a transaction that holds [#SLOT].
///
/// They are one string in a space of their own, which no database has. So log, standby, checkpoint
/// and undo treat them as any key, and no flush or eviction deletes them. Each change writes all.
///
/// ```
///  stamp u64 | (name length u32 | name | code length u32 | code)*
/// ```
///
/// Persistent, big-endian: never change.
///
/// Each method throws `ColdMissException`, before any change, if the string must be read first.
///
/// Threads: the transaction's.
public final class Libraries {

  public static final Bytes KEY = Bytes.utf8("libraries");

  public static final int SLOT = Slot.of(KEY.array());

  /// The number of their space.
  public static final int SPACE = Space.LIBRARIES_ID;

  /// The stamp where there is no library.
  public static final long NONE = 0;

  private final KeyspaceTxn txn;

  Libraries(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// A number that is drawn at each change, so that what was compiled can be held against it. A
  /// version would not do: frames that are taken back leave their sequences to others.
  public long stamp() {
    Entry entry = entry();
    if (!entry.isLive()) {
      return NONE;
    }
    txn.touch(entry);
    return Long.reverseBytes(Native.getLong(entry.valueAddress()));
  }

  /// A copy of all: the code by the name.
  public SortedMap<Bytes, Bytes> all() {
    Entry entry = entry();
    return entry.isLive() ? decode(entry.valueBytes(0, entry.valueLength())) : new TreeMap<>();
  }

  /// The code by the name, of the one string in [#SPACE].
  public static SortedMap<Bytes, Bytes> decode(Bytes string) {
    SortedMap<Bytes, Bytes> libraries = new TreeMap<>();
    ByteBuffer bytes = ByteBuffer.wrap(string.array()).position(Long.BYTES);
    while (bytes.hasRemaining()) {
      libraries.put(read(bytes), read(bytes));
    }
    return libraries;
  }

  /// Whether [#decode] can read a string.
  public static boolean isValid(Bytes string) {
    ByteBuffer bytes = ByteBuffer.wrap(string.array());
    long at = Long.BYTES;
    int fields = 0;
    for (; at + Integer.BYTES <= string.length(); fields++) {
      at += Integer.BYTES + Integer.toUnsignedLong(bytes.getInt((int) at));
    }
    return at == string.length() && fields % 2 == 0;
  }

  /// Adds a library, or replaces the one of that name.
  public void put(Bytes name, Bytes code) {
    SortedMap<Bytes, Bytes> libraries = all();
    libraries.put(name, code);
    replaceAll(libraries);
  }

  /// Removes a library; returns whether it was there.
  public boolean remove(Bytes name) {
    SortedMap<Bytes, Bytes> libraries = all();
    if (libraries.remove(name) == null) {
      return false;
    }
    replaceAll(libraries);
    return true;
  }

  /// These are the libraries from now on.
  public void replaceAll(Map<Bytes, Bytes> libraries) {
    txn.reserved.changesLibraries();
    txn.requireWritable();
    txn.keyspace().requireOwned(Space.OF_LIBRARIES, KEY);
    if (libraries.isEmpty()) {
      var _ = txn.changes().remove(entry());
      return;
    }
    Bytes string = encode(libraries, txn.random());
    txn.changes().putString(entry(), string, KeyspaceTxn.NEVER);
  }

  /// The one string in [#SPACE], with a new stamp.
  public static Bytes encode(Map<Bytes, Bytes> libraries, RandomGenerator random) {
    long length = Long.BYTES;
    for (Map.Entry<Bytes, Bytes> library : libraries.entrySet()) {
      length += 2L * Integer.BYTES + library.getKey().length() + library.getValue().length();
    }
    ByteBuffer bytes = ByteBuffer.wrap(HeapStrings.allocate(Math.toIntExact(length)));
    bytes.putLong(random.nextLong(1, Long.MAX_VALUE));
    libraries.forEach((name, code) -> write(write(bytes, name), code));
    return Bytes.of(bytes.array());
  }

  private Entry entry() {
    if (!txn.holds(SLOT)) {
      throw new IllegalStateException("libraries are used without the lock of their slot");
    }
    return txn.lookup().entryOfLibraries(KEY);
  }

  private static Bytes read(ByteBuffer source) {
    byte[] bytes = new byte[source.getInt()];
    source.get(bytes);
    return Bytes.of(bytes);
  }

  private static ByteBuffer write(ByteBuffer target, Bytes bytes) {
    return target.putInt(bytes.length()).put(bytes.array());
  }
}
