package io.trivet.storage.tier;

import io.trivet.storage.pack.ImagePacks;
import io.trivet.storage.pack.PackReader;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// How a storage reaches its remote values.
///
/// @param reader null if it must have none
/// @param tier null if it only reads them, as a snapshot or a clone does
/// @param shard 0 without a cluster
public record Tiering(@Nullable PackReader reader, @Nullable Tier tier, int shard) {
  public static final Tiering NONE = readOnly(null);

  public static Tiering readOnly(@Nullable PackReader reader) {
    return new Tiering(reader, null, 0);
  }

  public static Tiering of(@Nullable Tier tier, int shard) {
    return tier == null ? NONE : new Tiering(tier.reader(), tier, shard);
  }

  /// See [Tier#acquire].
  public void acquire(Path image) throws IOException {
    if (tier != null) {
      tier.acquire(image, shard);
    } else if (!ImagePacks.in(image).packs().isEmpty()) {
      throw new IOException(
          "the primary has values in an object store. Start this node with the same tier-to");
    }
  }
}
