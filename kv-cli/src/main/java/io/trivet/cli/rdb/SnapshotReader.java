package io.trivet.cli.rdb;

import io.trivet.server.rdb.ForeignData;
import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.RdbOpcode;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Set;

/// Reads a snapshot in the RDB format: that of any Redis from 2.6 to 8.8, or of Valkey up to 9.1. A
/// newer version is read with a warning, and fails at the first unknown type or opcode.
///
/// Threads: one.
public final class SnapshotReader {
  /// For a key that does not expire.
  public static final long NEVER = 0;

  private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

  /// Auxiliary fields that describe the server and the file, not the data.
  private static final Set<String> SERVER_FIELDS =
      Set.of(
          "redis-ver",
          "valkey-ver",
          "redis-bits",
          "ctime",
          "used-mem",
          "aof-preamble",
          "aof-base",
          "repl-stream-db",
          "repl-id",
          "repl-offset");

  /// Takes what a snapshot holds.
  public interface Sink {
    void key(int database, Bytes key, long expiresAtMs, Value value) throws IOException;

    void library(Bytes code) throws IOException;

    /// Receives a sentence about information that is not imported, once for each occurrence.
    default void warning(String text) {}

    /// The snapshot is that of one node of a cluster.
    default void clusterNode() {}
  }

  private final RedisInput input;
  private final RdbReader reader;
  private final RdbVersion version;
  private final Sink sink;
  private final ValueCutter values;
  private final BitSet importingSlots = new BitSet();
  private int database;
  private long expiresAtMs = NEVER;

  private SnapshotReader(RedisInput input, RdbVersion version, Sink sink) {
    this.input = input;
    this.version = version;
    this.sink = sink;
    reader = input.reader();
    values = new ValueCutter(input, version);
  }

  /// Whether input of which nothing was read begins with a snapshot.
  public static boolean isNext(RedisInput input) throws IOException {
    return input.beginsWith("REDIS") || input.beginsWith("VALKEY");
  }

  /// Reads one, and leaves the input behind its last byte.
  ///
  /// @throws DamagedInputException also when all went to the sink, if the checksum is wrong
  public static void read(RedisInput input, Sink sink) throws IOException {
    String head = new String(input.take(9).array(), StandardCharsets.ISO_8859_1);
    input.require(head.matches("REDIS\\d{4}|VALKEY\\d{3}"), "no RDB header");
    RdbVersion version = new RdbVersion(Integer.parseInt(head.replaceAll("\\D", "")));
    if (!version.isKnown()) {
      sink.warning("The snapshot has the " + version.text() + "; verify the imported data");
    }
    SnapshotReader snapshot = new SnapshotReader(input, version, sink);
    try {
      for (int type = input.octet(); type != RdbOpcode.END; type = input.octet()) {
        snapshot.item(type);
      }
    } catch (MalformedRdbException e) {
      throw input.damage(e);
    }
    long computed = input.takeChecksum();
    if (version.number() >= FIRST_VERSION_WITH_CHECKSUM) {
      long written = snapshot.reader.int64();
      input.require(written == 0 || written == computed, "a wrong checksum"); // 0: rdbchecksum no
    }
  }

  private void item(int type) throws IOException {
    switch (type) {
      case RdbOpcode.SELECT -> database = Math.clamp(reader.length(), 0, 1 << 30);
      case RdbOpcode.EXPIRES_AT_SECONDS -> expireAt(1000L * reader.signed(Integer.BYTES));
      case RdbOpcode.EXPIRES_AT -> expireAt(reader.int64());
      case RdbOpcode.LIBRARY -> sink.library(reader.string());
      case RdbOpcode.MODULE_AUX ->
          sink.warning(
              "Data of the module " + new ForeignData(input).skipModule() + " is not imported");
      case RdbOpcode.FREQUENCY -> {
        input.skip(1);
        sink.warning("LFU access counters are not imported, so eviction treats all keys as new");
      }
      case RdbOpcode.IDLE -> {
        passLengths(1);
        sink.warning("LRU idle times are not imported, so eviction treats all keys as new");
      }
      case RdbOpcode.SIZES -> passLengths(2);
      case RdbOpcode.SLOT_INFO -> {
        passLengths(3);
        sink.clusterNode();
      }
      case RdbOpcode.AUX -> auxiliary(reader.string().toString(), reader.string());
      case RdbOpcode.SLOT_IMPORT -> { // in Redis, KEY_METADATA
        if (version.isValkey()) {
          slotImport();
        } else {
          new ForeignData(input).skipKeyMetadata();
          sink.warning(Value.METADATA_WARNING);
        }
      }
      default -> key(type);
    }
  }

  private void key(int type) throws IOException {
    values.requireKnown(type);
    Bytes key = reader.string();
    Value value = values.cut(type);
    if (!importingSlots.isEmpty() && importingSlots.get(Slot.of(key.array()))) {
      value = new Value.Foreign("a copy from an unfinished slot migration; another node owns it");
    }
    sink.key(database, key, expiresAtMs, value);
    expiresAtMs = NEVER;
  }

  private void auxiliary(String name, Bytes value) {
    switch (name) {
      case "slot-info" -> sink.clusterNode();
      case "cluster-asm-task" -> {
        sink.clusterNode();
        if (!value.isEmpty()) {
          sink.warning("The node was migrating slots, so their keys may be stale or incomplete");
        }
      }
      case "lua" -> sink.warning("Cached Lua scripts are not imported; clients must reload them");
      default -> {
        if (!SERVER_FIELDS.contains(name)) {
          String shown = name.substring(0, Math.min(name.length(), 64)).replaceAll("[^ -~]", "?");
          sink.warning("The unknown RDB field '" + shown + "' is not imported");
        }
      }
    }
  }

  /// A job name, a count, and the first and last slot of each range. Valkey hides the keys of these
  /// slots until the migration completes.
  private void slotImport() throws IOException {
    reader.string();
    for (long ranges = reader.length(); ranges > 0; ranges--) {
      long first = reader.length();
      long last = reader.length();
      input.require(first >= 0 && first <= last && last < Slot.COUNT, "an invalid slot range");
      importingSlots.set((int) first, (int) last + 1);
    }
    sink.clusterNode();
  }

  private void expireAt(long timeMs) {
    expiresAtMs = Math.max(1, timeMs);
  }

  private void passLengths(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      reader.length();
    }
  }
}
