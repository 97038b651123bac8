package io.trivet.storage.reservation;

import static io.trivet.storage.reservation.LockMode.EXCLUSIVE;
import static io.trivet.storage.reservation.LockMode.SHARED;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The sum of the claims of several requests, which tells whether another one conflicts with them.
///
/// Threads: under the monitor of [Reservations].
final class ClaimCounts {
  /// Never changed.
  static final Claims NONE = new Claims();

  private final Map<DatabaseKey, Count> keys = new HashMap<>();
  private final Count allKeys = new Count();
  private final Count shard = new Count();

  /// Counts claims in with a `delta` of 1, or out with -1.
  void add(Claims claims, int delta) {
    for (Map.Entry<DatabaseKey, LockMode> claim : claims.keys.entrySet()) {
      add(claim.getKey(), claim.getValue(), delta);
    }
    shard.add(claims.shard(), delta);
  }

  private void add(DatabaseKey key, LockMode mode, int delta) {
    Count count = keys.computeIfAbsent(key, _ -> new Count());
    count.add(mode, delta);
    allKeys.add(mode, delta);
    if (count.shared == 0 && count.exclusive == 0) {
      keys.remove(key);
    }
  }

  boolean conflicts(Claims wanted) {
    return conflicts(wanted, NONE);
  }

  /// @param own counted claims that are left out, because they are the asker's
  boolean conflicts(Claims wanted, Claims own) {
    LockMode whole = wanted.shard();
    if (whole != null
        && (shard.blocks(whole, own.shard())
            || allKeys.blocks(whole, own.keyCount(SHARED), own.keyCount(EXCLUSIVE)))) {
      return true;
    }
    if (keys.isEmpty() && shard.shared == 0 && shard.exclusive == 0) {
      return false;
    }
    for (Map.Entry<DatabaseKey, LockMode> claim : wanted.keys.entrySet()) {
      if (conflicts(claim.getKey(), claim.getValue(), own)) {
        return true;
      }
    }
    return false;
  }

  boolean conflicts(DatabaseKey key, LockMode mode, Claims own) {
    Count count = keys.get(key);
    return shard.blocks(mode, own.shard())
        || (count != null && count.blocks(mode, own.keys.get(key)));
  }

  private static final class Count {
    private int shared;
    private int exclusive;

    void add(@Nullable LockMode mode, int delta) {
      shared += mode == SHARED ? delta : 0;
      exclusive += mode == EXCLUSIVE ? delta : 0;
    }

    boolean blocks(LockMode wanted, @Nullable LockMode own) {
      return blocks(wanted, own == SHARED ? 1 : 0, own == EXCLUSIVE ? 1 : 0);
    }

    boolean blocks(LockMode wanted, int ownShared, int ownExclusive) {
      return exclusive > ownExclusive || (wanted == EXCLUSIVE && shared > ownShared);
    }
  }
}
