package io.trivet.server.crossshard.protocol;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// An ordered set of claims that is built only when it is read. An attempt that succeeds in one
/// round never reads it.
///
/// Threads: the shard's.
final class ClaimSet {
  private final Set<Claim> built = new LinkedHashSet<>();
  private final List<List<Claim>> pending = new ArrayList<>();

  /// Keeps the list, which must not change, until the next [#all].
  void addLater(List<Claim> claims) {
    pending.add(claims);
  }

  /// The set itself, which the caller may change.
  Set<Claim> all() {
    if (!pending.isEmpty()) {
      pending.forEach(built::addAll);
      pending.clear();
    }
    return built;
  }
}
