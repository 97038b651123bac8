package io.trivet.server.view;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Changes options on all present and future nodes of a cluster.
///
/// Threads: any.
public interface ClusterSettings {
  /// Proposes values to the metadata voters. Does not block.
  ///
  /// @param values by the names of cluster-wide options
  /// @param done called once, on any thread: with true when the change is committed and the
  ///   reachable nodes have applied it, with false if its outcome is unknown. Values that are
  ///   already in force get true even without a commit. Null if nobody waits
  void change(Map<String, String> values, @Nullable Consumer<Boolean> done);

  /// Records what CONFIG REWRITE has written, so that the next start does not take it for an edit.
  /// Waits for the disk.
  void configurationRewritten();
}
