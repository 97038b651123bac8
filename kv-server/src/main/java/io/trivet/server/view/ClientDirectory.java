package io.trivet.server.view;

import io.trivet.server.tracking.TrackingTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clients that are connected.
///
/// Threads: any.
public interface ClientDirectory {
  /// All of them in the order of their numbers, as they are about now.
  List<ClientFacts> all();

  /// The client with a number, or null if there is none.
  @Nullable ClientFacts find(long id);

  /// How many there are, without other nodes.
  int count();

  /// How many connections other nodes have, to ask for their clients.
  int nodeCount();

  /// How many of them wait in a blocking command.
  int blockedCount();

  /// Closes a client soon, without another word; nothing happens if it is gone.
  void close(long id);

  /// Ends the wait of a client in a blocking command.
  ///
  /// @param isError whether the command answers an error, not what it says at its timeout
  /// @return false if the client does not wait, or is gone
  boolean unblock(long id, boolean isError);

  /// Memory of the buffers of all of them.
  long bufferBytes();

  /// What they hold and wait for.
  ClientLoad load();

  /// For a node port: the clients of all ports of the node. A blocked client counts only on the
  /// node that it is connected to, although a forwarding connection waits for it elsewhere.
  ClientCounts countsOfNode();

  /// The members that these clients use, if they are the clients of a node port.
  NodeMembers members();

  /// Who has read which keys.
  TrackingTable tracking();
}
