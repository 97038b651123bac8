package io.trivet.server.view;

import io.trivet.raft.NodeId;
import java.io.IOException;
import java.util.List;

/// The node's side of `kv cluster create --from`.
///
/// Threads: any. Every method may wait for the disk.
public interface ConversionControl {
  /// What the command plans with, as names and values in turn. A name may occur several times.
  ///
  /// @param idIfUnnamed the `node-id` that a single node without one is to get
  List<String> describe(NodeId idIfUnnamed) throws IOException;

  /// Has the next start with `cluster-enabled yes` convert the directory. Durable on return.
  ///
  /// @param map the first of the cluster, as text
  /// @throws IOException if nothing was prepared; the message says why
  void prepare(String map) throws IOException;

  /// Takes [#prepare] back, if it was called. Durable on return.
  ///
  /// @throws IOException if the node is in a cluster
  void cancel() throws IOException;
}
