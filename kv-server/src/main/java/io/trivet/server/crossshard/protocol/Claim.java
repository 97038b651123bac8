package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// What an attempt asks to reserve.
public sealed interface Claim {

  /// Whether the attempt may write. Two claims that overlap conflict if either is exclusive.
  boolean isExclusive();

  /// One key, whether it exists or not.
  record Key(int database, Bytes key, boolean isExclusive) implements Claim {
    /// Written out, because the generated methods are slow until they are fully compiled.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key that
          && database == that.database
          && isExclusive == that.isExclusive
          && key.equals(that.key);
    }

    @Override
    public int hashCode() {
      return 31 * database + key.hashCode();
    }
  }

  /// All keys of a shard, in all databases. A request that declares it reserves every shard.
  record Shard(boolean isExclusive) implements Claim {}
}
