package io.trivet.server.dump;

import io.trivet.server.rdb.RdbOpcode;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.server.view.Snapshots;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.snapshot.SnapshotKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Writes snapshots as one file that Redis loads.
///
/// ```
/// file      "REDIS" | version: 4 digits | (AUX name value)* | (LIBRARY code)* | database* | END
///           | CRC-64 of all before: 8 bytes
/// database  SELECT number | SIZES keys, expiring keys | ([EXPIRES_AT ms: 8 bytes] type key value)*
/// ```
///
/// The version is 10, that of Redis 7.0, unless fields of hashes expire (12) or a stream has
/// released entries or idempotent producers (14). Older servers refuse those. The same call on the
/// same snapshots writes the same bytes.
public final class RdbFile {
  private final Snapshots snapshots;
  private final long nowMs;
  private final boolean withFieldTimes;

  /// The keys of a database in all snapshots.
  private record Size(long keys, long expiring) {
    Size plus(Size other) {
      return new Size(keys + other.keys, expiring + other.expiring);
    }
  }

  /// @param snapshots of a node, or of all shards of a cluster
  /// @param nowMs keys and fields whose time has come by then are left out
  /// @param withFieldTimes false: fields of hashes lose their expiry
  public RdbFile(Snapshots snapshots, long nowMs, boolean withFieldTimes) {
    this.snapshots = snapshots;
    this.nowMs = nowMs;
    this.withFieldTimes = withFieldTimes;
  }

  /// Writes all, and flushes.
  ///
  /// @param onKey is run behind each key
  /// @throws IOException also if two snapshots have different libraries of one name
  /// @return the oldest release of Redis that loads the file
  public String write(OutputStream target, Runnable onKey) throws IOException {
    int[] version = {withFieldTimes ? RdbVersion.FIELD_EXPIRY : RdbVersion.WRITTEN};
    SortedMap<Integer, Size> sizes = new TreeMap<>();
    snapshots.forEach(snapshot -> {
      version[0] = snapshot.extendedStreams(nowMs) > 0 ? RdbVersion.NEWEST_OF_REDIS : version[0];
      for (int database = 0; database < snapshot.databases(); database++) {
        StoredKeys stored = snapshot.keys(database);
        if (stored.all() > 0) {
          sizes.merge(database, new Size(stored.all(), stored.expiring()), Size::plus);
        }
      }
    });
    write(target, version[0], sizes, onKey);
    return release(version[0]);
  }

  /// Writes a file with the function libraries and no key, and flushes.
  public void writeLibraries(OutputStream target) throws IOException {
    write(target, RdbVersion.WRITTEN, Map.of(), () -> {});
  }

  private void write(OutputStream target, int version, Map<Integer, Size> sizes, Runnable onKey)
      throws IOException {
    SortedMap<Bytes, Bytes> libraries = new TreeMap<>();
    snapshots.forEach(snapshot -> snapshot.addLibrariesTo(libraries));
    RdbWriter out = RdbWriter.into(target);
    try {
      header(version, out);
      for (Bytes code : libraries.values()) {
        out.octet(RdbOpcode.LIBRARY);
        out.string(code);
      }
      for (Map.Entry<Integer, Size> each : sizes.entrySet()) {
        database(each.getKey(), each.getValue(), out, onKey);
      }
      out.octet(RdbOpcode.END);
      out.int64(out.drain());
      out.drain();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    target.flush();
  }

  private static String release(int version) {
    return switch (version) {
      case RdbVersion.NEWEST_OF_REDIS -> "8.8";
      case RdbVersion.FIELD_EXPIRY -> "7.4";
      default -> "7.0";
    };
  }

  private void header(int version, RdbWriter out) {
    byte[] magic = Bytes.utf8(String.format(Locale.ROOT, "REDIS%04d", version)).array();
    out.raw(magic, 0, magic.length);
    aux("redis-ver", release(version) + ".0", out);
    aux("ctime", Long.toString(TimeUnit.MILLISECONDS.toSeconds(nowMs)), out);
  }

  private static void aux(String name, String value, RdbWriter out) {
    out.octet(RdbOpcode.AUX);
    out.string(Bytes.utf8(name));
    out.string(Bytes.utf8(value));
  }

  private void database(int database, Size size, RdbWriter out, Runnable onKey) throws IOException {
    out.octet(RdbOpcode.SELECT);
    out.length(database);
    out.octet(RdbOpcode.SIZES);
    out.length(size.keys());
    out.length(size.expiring());
    snapshots.forEach(snapshot -> {
      if (database < snapshot.databases()) {
        snapshot.forEach(
            database,
            nowMs,
            key -> {
              key(key, out);
              onKey.run();
            });
      }
    });
  }

  private void key(SnapshotKey key, RdbWriter out) throws IOException {
    if (key.expiresAtMs() != KeyspaceTxn.NEVER) {
      out.octet(RdbOpcode.EXPIRES_AT);
      out.int64(key.expiresAtMs());
    }
    int type = StoredValueWriter.type(key.value(), withFieldTimes);
    out.octet(type);
    out.string(key.key());
    StoredValueWriter.body(key.value(), type, out);
  }
}
