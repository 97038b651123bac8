package io.trivet.cli.importing;

import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.Value;
import io.trivet.server.SnapshotValues;
import io.trivet.storage.snapshot.CollectionLoader;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the parts of a large collection to the loader of an offline import, with the checks that
/// RESTORE makes. Expired fields are left out.
///
/// Threads: one.
final class PartLoader implements Part.Sink {
  private final CollectionLoader loader;
  private final SnapshotValues limits;
  private final long nowMs;

  /// The last field and its value, which wait for a possible expiry time.
  private @Nullable List<Bytes> field;

  private PartLoader(CollectionLoader loader, SnapshotValues limits, long nowMs) {
    this.loader = loader;
    this.limits = limits;
    this.nowMs = nowMs;
  }

  /// Loads all parts.
  static void load(Value.Large value, CollectionLoader loader, SnapshotValues limits, long nowMs)
      throws IOException {
    PartLoader parts = new PartLoader(loader, limits, nowMs);
    Parts.of(value, parts);
    parts.endField(HashValue.NEVER);
  }

  @Override
  public void take(Part part) throws IOException {
    Bytes first = part.words().getFirst();
    Bytes last = part.words().getLast();
    limits.requireElement(last.length() + (part.kind() == Part.Kind.HSET ? first.length() : 0));
    switch (part.kind()) {
      case RPUSH -> loader.pushLast(last);
      case SADD -> loader.add(last);
      case ZADD -> loader.put(last, Part.score(first));
      case HSET -> {
        endField(HashValue.NEVER);
        field = part.words();
      }
      default -> endField(part.expiresAtMs());
    }
  }

  private void endField(long expiresAtMs) throws IOException {
    require(expiresAtMs >= 0 && expiresAtMs <= HashValue.LATEST_MS, "an invalid expiry time");
    if (field != null && (expiresAtMs == HashValue.NEVER || expiresAtMs > nowMs)) {
      loader.put(field.getFirst(), field.getLast(), expiresAtMs);
    }
    field = null;
  }

  private static void require(boolean isValid, String found) throws DamagedInputException {
    if (!isValid) {
      throw new DamagedInputException(found);
    }
  }
}
