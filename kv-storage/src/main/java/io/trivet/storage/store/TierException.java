package io.trivet.storage.store;

import java.io.Serial;

/// A value cannot be read from the object store. The copy itself is intact (O6).
public final class TierException extends StoreException {
  @Serial private static final long serialVersionUID = 1;

  private final boolean isCorrupt;

  private TierException(String message, boolean isCorrupt) {
    super(message, null);
    this.isCorrupt = isCorrupt;
  }

  public static TierException unavailable(String reason) {
    return new TierException("cannot read from the object store: " + reason, false);
  }

  public static TierException corrupt(String pack) {
    return new TierException("pack " + pack + " is missing or corrupt. Run kv tier verify", true);
  }

  /// For a deferred key.
  public static TierException lostKey() {
    return new TierException(
        "the key has changes that need a missing or corrupt pack. Run kv tier verify", true);
  }

  /// Whether the store has answered, but without the value.
  public boolean isCorrupt() {
    return isCorrupt;
  }
}
