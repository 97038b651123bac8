package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The attempts that have held reservations on a shard for long while they work, as a large
/// transfer or the finish of a large draft does (ADR 0126).
///
/// Threads: the shard's.
final class LongHolders {
  static final long LONG_NS = MILLISECONDS.toNanos(500);

  private List<Participation> oldestFirst = List.of();

  /// Finds them among all attempts, which are in their order of arrival.
  void update(Collection<Participation> attempts) {
    oldestFirst = attempts.stream().filter(Participation::holdsLong).toList();
  }

  /// The oldest that conflicts with these claims, or null.
  @Nullable Participation blocking(Set<Claim> wanted) {
    for (Participation holder : oldestFirst) {
      if (holder.holdsLong() && conflict(wanted, holder.claims())) {
        return holder;
      }
    }
    return null;
  }

  private static boolean conflict(Set<Claim> one, Set<Claim> other) {
    if (one.size() > other.size()) {
      return conflict(other, one);
    }
    return one.stream()
        .anyMatch(claim ->
            switch (claim) {
              case Claim.Shard(boolean writes) ->
                  writes || other.stream().anyMatch(Claim::isExclusive);
              case Claim.Key key ->
                  covers(other, key, true) || (key.isExclusive() && covers(other, key, false));
            });
  }

  private static boolean covers(Set<Claim> claims, Claim.Key key, boolean isExclusive) {
    return claims.contains(new Claim.Shard(isExclusive))
        || claims.contains(new Claim.Key(key.database(), key.key(), isExclusive));
  }
}
