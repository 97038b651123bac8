package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;

/// What an attempt asks to reserve.
public sealed interface Claim {

  /// Whether the attempt may write. Two claims that overlap conflict if either is exclusive.
  boolean isExclusive();

  /// One key, whether it exists or not.
  record Key(int database, Bytes key, boolean isExclusive) implements Claim {}

  /// All keys of a shard, in all databases. A request that declares it reserves every shard.
  record Shard(boolean isExclusive) implements Claim {}
}
