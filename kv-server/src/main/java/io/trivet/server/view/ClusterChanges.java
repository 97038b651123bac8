package io.trivet.server.view;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Operators' requests that change the cluster's nodes, shards and copies (ADR 0070).
///
/// Threads: any.
public interface ClusterChanges {
  /// Takes a request to the map's leader. Does not block.
  ///
  /// @param arguments `PLAN`, `APPLY` or `PROGRESS`, and what follows that subcommand
  /// @param user who asks
  /// @param answered called once, on any thread, unless the node stops first
  void submit(List<String> arguments, String user, Consumer<ChangeReply> answered);

  /// Checks that this node can join the cluster of a map. Waits for the network.
  ///
  /// @param host by which the other nodes are to reach this one
  /// @param isDryRun if false, the node adopts the cluster's map as soon as that lists it
  /// @return the offer, which describes this node in an `ADD-NODE` or `REPLACE-NODE` request
  /// @throws IOException if it cannot join; the message has the remedy
  String join(String host, String map, boolean isDryRun) throws IOException;
}
