package io.trivet.cli.importing;

import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.Value;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;

/// A digest of a collection that does not depend on its layout: the sum of the hashes of its parts,
/// those of a list with their places.
///
/// Threads: one.
final class ValueDigest implements Part.Sink {
  private static final Bytes NEGATIVE_ZERO = Part.member(Bytes.EMPTY, -0.0).words().getFirst();

  private final MessageDigest sha256;
  private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
  private final long dueMs;
  private final long[] sum = new long[2];
  private long[] last = new long[2];
  private long place;

  /// Sums over the notes of pending entries, and over those of a stream and its groups.
  private long deliveries;

  private long counters;

  private ValueDigest(long dueMs) {
    this.dueMs = dueMs;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// @param dueMs fields that expire until then are left out
  static ValueDigest of(Value value, long dueMs) throws IOException {
    ValueDigest digest = new ValueDigest(dueMs);
    Parts.of(value, digest);
    return digest;
  }

  /// Counters are compared only if both have them; a stream from before Redis 7.0 has none.
  boolean matches(ValueDigest other, boolean includesNotes) {
    boolean hasEqualCounters = counters == other.counters || counters == 0 || other.counters == 0;
    return Arrays.equals(sum, other.sum)
        && (!includesNotes || (deliveries == other.deliveries && hasEqualCounters));
  }

  @Override
  public void take(Part part) {
    if (part.kind() == Part.Kind.XIDMPRECORD) {
      return; // each server expires these at its own pace
    }
    if (part.equals(Part.DEFAULT_IDEMPOTENCY)) {
      return; // a stream without idempotent IDs may omit these
    }
    if (part.kind() == Part.Kind.HPEXPIREAT && part.expiresAtMs() <= dueMs) {
      add(last, -1); // its field came just before
      return;
    }
    sha256.update(part.kind().name().getBytes(StandardCharsets.US_ASCII));
    sha256.update(number.putLong(0, part.kind() == Part.Kind.RPUSH ? place++ : 0).array());
    // Redis drops the sign of zero while a sorted set is small.
    boolean isNegativeZero =
        part.kind() == Part.Kind.ZADD && part.words().getFirst().equals(NEGATIVE_ZERO);
    update((isNegativeZero ? Part.member(part.words().getLast(), 0) : part).words());
    ByteBuffer hash = ByteBuffer.wrap(sha256.digest());
    last = new long[] {hash.getLong(), hash.getLong()};
    add(last, 1);
    if (!part.notes().isEmpty()) {
      sha256.update(hash.array());
      update(part.notes());
      long notes = ByteBuffer.wrap(sha256.digest()).getLong();
      if (part.kind() == Part.Kind.XCLAIM || part.kind() == Part.Kind.XNACK) {
        deliveries += notes;
      } else {
        counters += notes;
      }
    }
  }

  private void update(List<Bytes> words) {
    for (Bytes word : words) {
      sha256.update(number.putLong(0, word.length()).array());
      sha256.update(word.array());
    }
  }

  private void add(long[] hash, int sign) {
    sum[0] += sign * hash[0];
    sum[1] += sign * hash[1];
  }
}
