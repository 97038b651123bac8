package io.trivet.storage.repository;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Reads parts of encrypted objects. An object has one tag, so its first read is of the whole.
/// Later reads are authenticated by hashes of its blocks, which were taken then.
///
/// Threads: any.
final class EncryptedRanges {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HASH_BYTES = 16;

  /// A pack's hashes take 2 to 4 KiB.
  private static final int MAX_OBJECTS = 4_096;

  private final ObjectStore raw;
  private final RepositoryKey secret;

  @GuardedBy("this")
  private final LinkedHashMap<String, Verified> objects = new LinkedHashMap<>(16, 0.75f, true);

  private record Verified(Bytes header, int length, Bytes hashes) {}

  EncryptedRanges(ObjectStore raw, RepositoryKey secret) {
    this.raw = raw;
    this.secret = secret;
  }

  /// Takes the hashes of an object whose tag is correct.
  void remember(String key, byte[] stored) {
    int length = stored.length - RepositoryKey.OVERHEAD_BYTES;
    Verified object =
        new Verified(
            Bytes.copyOf(stored, 0, RepositoryKey.HEADER_BYTES),
            length,
            Bytes.of(hashes(stored, RepositoryKey.HEADER_BYTES, length)));
    synchronized (this) {
      objects.put(key, object);
      if (objects.size() > MAX_OBJECTS) {
        objects.pollFirstEntry();
      }
    }
  }

  /// A range of the plain text; null if the object is unknown or has changed.
  byte @Nullable [] read(String key, int offset, int length) throws IOException {
    Verified object = find(key);
    if (object == null || length == 0 || offset >= object.length) {
      return null;
    }
    int firstBlock = offset / BLOCK_BYTES;
    int endBlock = Math.ceilDiv(Math.min(offset + length, object.length), BLOCK_BYTES);
    int from = firstBlock * BLOCK_BYTES;
    byte[] part =
        raw.get(
            key,
            RepositoryKey.HEADER_BYTES + from,
            Math.min(endBlock * BLOCK_BYTES, object.length) - from);
    byte[] expected =
        Arrays.copyOfRange(object.hashes.array(), firstBlock * HASH_BYTES, endBlock * HASH_BYTES);
    return part != null && Arrays.equals(hashes(part, 0, part.length), expected)
        ? ObjectStore.slice(
            secret.decryptPart(object.header.array(), from, part), offset - from, length)
        : null;
  }

  private synchronized @Nullable Verified find(String key) {
    return objects.get(key);
  }

  private static byte[] hashes(byte[] bytes, int from, int length) {
    ByteBuffer all = ByteBuffer.allocate(Math.ceilDiv(length, BLOCK_BYTES) * HASH_BYTES);
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (int at = 0; at < length; at += BLOCK_BYTES) {
        digest.update(bytes, from + at, Math.min(BLOCK_BYTES, length - at));
        all.put(digest.digest(), 0, HASH_BYTES);
      }
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK lacks SHA-256", e);
    }
    return all.array();
  }
}
