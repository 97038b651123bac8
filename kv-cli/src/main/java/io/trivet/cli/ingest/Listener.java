package io.trivet.cli.ingest;

import io.trivet.storage.value.Bytes;
import java.io.IOException;

/// Hears what does not go smoothly.
public interface Listener {
  /// The target will never take this; all else goes on.
  ///
  /// @param key empty if it concerns none
  void rejected(int database, Bytes key, String reason) throws IOException;

  /// The target takes nothing at the moment; it is asked again.
  default void waiting(String reason) {}

  /// So many parts of a large value have been written.
  default void assembling(long parts) {}
}
