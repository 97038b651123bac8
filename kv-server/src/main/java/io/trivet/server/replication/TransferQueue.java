package io.trivet.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which of a node's transfers in one direction may run: the oldest repair, else the oldest
/// move. So a repair pauses a running move, which continues afterwards.
///
/// Bounded by the replication sessions of the node, each of which has one ticket at most.
///
/// Threads: any.
final class TransferQueue {
  @GuardedBy("this")
  private final List<Ticket> tickets = new ArrayList<>();

  private volatile @Nullable Ticket running;

  /// The place of one transfer, until it is closed.
  final class Ticket {
    private final boolean isRepair;

    private Ticket(boolean isRepair) {
      this.isRepair = isRepair;
    }

    boolean isRepair() {
      return isRepair;
    }

    /// Whether the transfer may run now.
    boolean hasTurn() {
      return equals(running);
    }

    /// Leaves the queue. A second call does nothing.
    void close() {
      leave(this);
    }
  }

  /// Adds a transfer.
  synchronized Ticket enter(boolean isRepair) {
    Ticket ticket = new Ticket(isRepair);
    int repairs = (int) tickets.stream().filter(Ticket::isRepair).count();
    tickets.add(isRepair ? repairs : tickets.size(), ticket);
    running = tickets.getFirst();
    return ticket;
  }

  private synchronized void leave(Ticket ticket) {
    tickets.remove(ticket);
    running = tickets.isEmpty() ? null : tickets.getFirst();
  }
}
