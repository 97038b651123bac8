package io.trivet.storage.keyspace;

import java.util.ArrayList;
import java.util.List;

/// Keys are neither in memory nor known to be absent: the checkpoint store must be asked.
///
/// Thrown before the transaction changed anything, or where it keeps an undo. The owner rolls it
/// back, loads the keys without blocking the event loop, and executes the command anew.
public final class ColdMissException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private enum Need {
    REQUIRED,
    SPECULATIVE,
    TOO_MANY
  }

  private final transient List<ColdKey> keys;
  private final boolean beginsStep;
  private final long passingBytes;
  private final Need need;

  public ColdMissException(ColdKey key) {
    this(List.of(key));
  }

  /// Misses of these keys, at least one.
  public ColdMissException(List<ColdKey> keys) {
    this(keys, false, 0, Need.REQUIRED);
  }

  /// Misses of pages that have so many [#passingBytes].
  public ColdMissException(List<ColdKey> keys, long passingBytes) {
    this(keys, false, passingBytes, Need.REQUIRED);
  }

  private ColdMissException(List<ColdKey> keys, boolean beginsStep, long passingBytes, Need need) {
    super("keys are not in memory", null, false, false);
    this.keys = List.copyOf(keys);
    this.beginsStep = beginsStep;
    this.passingBytes = passingBytes;
    this.need = need;
  }

  /// Misses of keys that the request may not need.
  public static ColdMissException speculative(List<ColdKey> keys) {
    return new ColdMissException(keys, false, 0, Need.SPECULATIVE);
  }

  /// Whether the request runs again even if the keys cannot be loaded.
  public boolean isSpeculative() {
    return need == Need.SPECULATIVE;
  }

  /// Misses of a request that will probably need more keys than one transaction can hold.
  public static ColdMissException tooMany(List<ColdKey> keys) {
    return new ColdMissException(keys, false, 0, Need.TOO_MANY);
  }

  /// Whether the request had better read its keys in batches, if it can.
  public boolean isTooMany() {
    return need == Need.TOO_MANY;
  }

  /// The same miss by a walk that goes on where it is: what it missed before is done with.
  public ColdMissException ofNextStep() {
    return new ColdMissException(keys, true, passingBytes, Need.REQUIRED);
  }

  /// Whether keys that were missed before are not needed any more.
  public boolean beginsStep() {
    return beginsStep;
  }

  /// The bytes of the missed pages that need not be in memory together: a lasting transaction could
  /// read them one after another, and evict them again.
  public long passingBytes() {
    return passingBytes;
  }

  /// Both misses in one.
  public ColdMissException and(ColdMissException other) {
    List<ColdKey> all = new ArrayList<>(keys);
    all.addAll(other.keys);
    return new ColdMissException(all);
  }

  /// The keys, at least one.
  public List<ColdKey> keys() {
    return keys;
  }
}
