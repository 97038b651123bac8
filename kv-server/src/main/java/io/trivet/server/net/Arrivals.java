package io.trivet.server.net;

import io.trivet.server.dispatch.Dispatcher;
import io.trivet.storage.keyspace.Prefetcher;
import java.util.ArrayList;
import java.util.List;

/// The connections of one event loop that have received something and not yet executed it.
///
/// A look-up mostly waits for memory, and many can wait together. A pipeline brings many keys at
/// once; clients without one do so if their requests are gathered first. No reply is later for it:
/// all leave at the end of the turn.
///
/// Threads: the event loop's. Invariants: a connection is here once; none is when a turn ends.
final class Arrivals {

  /// So many are worth executing, and still in the processor's cache.
  private static final int ENOUGH_BYTES = 4096;

  private final List<Connection> connections = new ArrayList<>();
  private int next;
  private int bytes;

  void add(Connection connection) {
    connections.add(connection);
    bytes += Math.min(connection.inputBytes(), ENOUGH_BYTES);
    if (bytes >= ENOUGH_BYTES || connections.size() == Prefetcher.MOST_KEYS) {
      execute();
    }
  }

  boolean isEmpty() {
    return next == connections.size();
  }

  /// In the order in which they came; never from within a command.
  void execute() {
    while (!isEmpty()) {
      connections.get(next++).takeInput();
    }
    connections.clear();
    next = 0;
    bytes = 0;
  }

  /// Has those that are next note their first keys, if they are bound to this dispatcher.
  void noteKeys(Dispatcher dispatcher) {
    for (int i = next; i < connections.size(); i++) {
      connections.get(i).noteKeys(dispatcher);
    }
  }
}
