package io.trivet.storage.pack;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Where packs are read: the tier's store, a backup or a running primary.
///
/// Threads: any.
@FunctionalInterface
public interface PackSource {
  /// Up to `length` bytes of a pack; null if it is missing.
  byte @Nullable [] read(PackId pack, int offset, int length) throws IOException;

  /// Closes any connection; a later read opens another.
  default void disconnect() throws IOException {}
}
