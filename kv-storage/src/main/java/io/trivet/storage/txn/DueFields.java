package io.trivet.storage.txn;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import org.jspecify.annotations.Nullable;

/// Bounds the work on the expired fields of a large hash (ADR 0119). A lookup removes them if they
/// are few. Otherwise it raises the hash's watermark (ADR 0128), commands read through a view that
/// hides them, and active expiry removes them.
final class DueFields {
  /// Each may be on a page of its own.
  private static final int MAX_REMOVED_FIELDS = 1024;

  private static final long MAX_REMOVED_BYTES = 1 << 20;

  private DueFields() {}

  /// How many fields of a hash one lookup may remove; at least one.
  static int removalLimit(HashValue hash) {
    if (hash.isPacked()) {
      return Integer.MAX_VALUE;
    }
    long fields = MAX_REMOVED_BYTES * hash.size() / Math.max(1, hash.contentBytes());
    return Math.clamp(fields, 1, MAX_REMOVED_FIELDS);
  }

  /// Whether a hash has fields that this transaction must treat as absent. A read-only transaction
  /// has hidden them in the entry already, and effects apply to the hash as it is stored.
  static boolean areHidden(KeyspaceTxn txn, HashValue hash) {
    return !hash.isPacked()
        && isDue(txn, hash, hash.firstExpiryMs())
        && !txn.isReadOnly()
        && !txn.isReplay()
        && !txn.isApplyingDraft;
  }

  /// Whether this is one of those fields.
  static boolean isHidden(KeyspaceTxn txn, HashValue hash, Bytes field) {
    return areHidden(txn, hash) && isDue(txn, hash, hash.expiresAtMs(field));
  }

  private static boolean isDue(KeyspaceTxn txn, HashValue hash, long expiresAtMs) {
    return expiresAtMs != HashValue.NEVER
        && expiresAtMs <= Math.max(txn.nowMs(), hash.watermarkMs());
  }

  /// A collection as commands read it; null if all its fields are hidden.
  static @Nullable CollectionValue visible(KeyspaceTxn txn, CollectionValue value) {
    if (value instanceof HashValue hash && areHidden(txn, hash)) {
      HashValue view = hash.withoutDue(txn.nowMs());
      return view.size() == 0 ? null : view;
    }
    return value;
  }
}
