package io.trivet.server.crossshard.step;

import io.trivet.storage.value.ValueType;
import org.jspecify.annotations.Nullable;

/// The result of [Operation.Inspect].
///
/// @param type null if the key does not exist
/// @param bytes roughly the size of its value
public record KeyInfo(@Nullable ValueType type, long bytes) {

  /// Whether the key exists.
  public boolean exists() {
    return type != null;
  }
}
