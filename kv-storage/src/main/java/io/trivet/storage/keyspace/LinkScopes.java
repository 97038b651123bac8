package io.trivet.storage.keyspace;

import io.trivet.storage.key.KeyScope;
import io.trivet.storage.keyspace.LinkConflictException.Reason;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The restrictions that a primary's links put on its writes (ADR 0181).
///
/// Threads: any.
///
/// @param guards the scopes that clients may be unable to change, the mirrored ones first
/// @param exported the scopes that targets follow, by the name of the link
/// @param hasAllSlots false for one of several shards
public record LinkScopes(List<Guard> guards, Map<String, KeyScope> exported, boolean hasAllSlots) {

  /// A scope that is read-only.
  ///
  /// @param isSuspended whether it is writable now all the same
  public record Guard(String link, KeyScope scope, Reason reason, BooleanSupplier isSuspended) {

    /// What a change of one of its keys throws.
    public LinkConflictException conflict() {
      return new LinkConflictException(link, reason);
    }
  }

  /// What makes a key read-only now; null if it is writable.
  public @Nullable Guard guardOf(int database, Bytes key) {
    for (Guard guard : guards) {
      if (guard.scope.contains(database, key) && !guard.isSuspended.getAsBoolean()) {
        return guard;
      }
    }
    return null;
  }

  /// Checks a flush.
  ///
  /// @throws LinkConflictException if the database may have read-only keys
  public void requireFlushable(int database) {
    for (Guard guard : guards) {
      if (guard.scope.touches(database) && !guard.isSuspended.getAsBoolean()) {
        throw guard.conflict();
      }
    }
  }

  /// Checks a swap.
  ///
  /// @param isOnAllShards whether all other shards swap in the same transaction
  /// @throws LinkConflictException unless each link covers both databases entirely, or neither
  public void requireSwappable(int one, int other, boolean isOnAllShards) {
    requireFlushable(one);
    requireFlushable(other);
    exported.forEach((link, scope) -> {
      boolean isRepeatable =
          scope.containsAllOf(one) && scope.containsAllOf(other) && (hasAllSlots || isOnAllShards);
      if (one != other && !isRepeatable && (scope.touches(one) || scope.touches(other))) {
        throw new LinkConflictException(link, Reason.SWAP);
      }
    });
  }

  /// Whether some target follows the key `to`, but not the key `from`.
  public boolean entersScope(DatabaseKey from, DatabaseKey to) {
    return exported.values().stream()
        .anyMatch(scope ->
            scope.contains(to.database(), to.key())
                && !scope.contains(from.database(), from.key()));
  }
}
