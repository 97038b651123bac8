package io.trivet.storage.gc;

import io.trivet.storage.pack.PackInfo;
import java.util.List;

/// What a reference list keeps, and for whom.
///
/// @param shard 0 without a cluster
/// @param series in which the holder uploads; 0 for none
/// @param reserved names that it may use without another list
public record Holdings(String node, int shard, long series, PackSet packs, PackSet reserved) {
  /// Those of a checkpoint that is not open yet.
  public static Holdings of(String node, int shard, List<PackInfo> packs) {
    return new Holdings(
        node, shard, 0, PackSet.of(packs.stream().map(PackInfo::id).toList()), new PackSet());
  }

  public PackSet all() {
    return new PackSet().addAll(packs).addAll(reserved);
  }
}
