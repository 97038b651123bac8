package io.trivet.storage.key;

/// How many live rows the checkpoint store has of one slot in one space.
///
/// @param expiring those of them that have an expiry
public record StoredKeys(long all, long expiring) {

  public static final StoredKeys NONE = new StoredKeys(0, 0);
}
