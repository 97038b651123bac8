package io.trivet.storage.reservation;

import io.trivet.storage.key.PlacementRules;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What one request needs of a shard: some keys, the whole shard, or both.
///
/// Threads: one at a time.
public final class Claims {
  /// Its package reads it without the view of [#keys], whose calls the compiler cannot inline.
  final Map<DatabaseKey, LockMode> keys = new LinkedHashMap<>();

  private @Nullable LockMode shard;
  private int exclusiveKeys;
  private long keyBytes;

  /// A claim on all keys of all databases, and on the function libraries.
  public static Claims ofShard(LockMode mode) {
    Claims claims = new Claims();
    claims.shard = mode;
    return claims;
  }

  /// A claim on one key.
  public static Claims of(DatabaseKey key, LockMode mode) {
    return new Claims().add(key, mode);
  }

  /// Adds a key, or raises its mode; returns this.
  public Claims add(DatabaseKey key, LockMode mode) {
    int before = keys.size();
    if (mode == LockMode.SHARED) {
      keys.putIfAbsent(key, mode);
    } else if (keys.put(key, mode) != mode) {
      exclusiveKeys++;
    }
    keyBytes += keys.size() == before ? 0 : key.key().length();
    return this;
  }

  /// Adds all that `other` claims; returns this.
  public Claims addAll(Claims other) {
    for (Map.Entry<DatabaseKey, LockMode> claim : other.keys.entrySet()) {
      add(claim.getKey(), claim.getValue());
    }
    if (other.shard != null && !includes(shard, other.shard)) {
      shard = other.shard;
    }
    return this;
  }

  /// The keys that are claimed by name.
  public Map<DatabaseKey, LockMode> keys() {
    return Collections.unmodifiableMap(keys);
  }

  /// The length of all key names, plus an overhead for each.
  public long bytes(int overheadBytes) {
    return keyBytes + (long) overheadBytes * keys.size();
  }

  /// How the whole shard is claimed; null if it is not.
  public @Nullable LockMode shard() {
    return shard;
  }

  /// Whether a key is claimed in at least this mode, by name or with the shard.
  public boolean covers(DatabaseKey key, LockMode mode) {
    return includes(shard, mode) || includes(keys.get(key), mode);
  }

  /// Whether all that `other` claims is claimed here too.
  public boolean covers(Claims other) {
    for (Map.Entry<DatabaseKey, LockMode> claim : other.keys.entrySet()) {
      if (!covers(claim.getKey(), claim.getValue())) {
        return false;
      }
    }
    return other.shard == null || includes(shard, other.shard);
  }

  /// The slot of each key that is claimed by name, followed by `more`.
  public int[] slots(PlacementRules rules, int... more) {
    int[] slots = new int[keys.size() + more.length];
    int count = 0;
    for (DatabaseKey key : keys.keySet()) {
      slots[count++] = rules.slotOf(key.key());
    }
    System.arraycopy(more, 0, slots, count, more.length);
    return slots;
  }

  /// Whether anything is claimed exclusively.
  boolean hasExclusive() {
    return exclusiveKeys > 0 || shard == LockMode.EXCLUSIVE;
  }

  /// A copy with only the keys that are claimed by name.
  Claims withoutShard() {
    Claims named = new Claims().addAll(this);
    named.shard = null;
    return named;
  }

  /// How many keys are claimed by name in exactly this mode.
  int keyCount(LockMode mode) {
    return mode == LockMode.EXCLUSIVE ? exclusiveKeys : keys.size() - exclusiveKeys;
  }

  static boolean includes(@Nullable LockMode held, LockMode wanted) {
    return held != null && held.includes(wanted);
  }
}
