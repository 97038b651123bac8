package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.storage.value.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client that has one request under way: appends to lists and reads them.
final class SimClient {
  private static final long PATIENCE_NS = 600 * MS;

  private final SimulatedGroup group;
  private final SimWay way;
  private final long paceNs;
  private @Nullable SimRequest request;
  private long sentNs;
  private boolean isStopped;

  SimClient(SimulatedGroup group, SimWay way, long paceNs) {
    this.group = group;
    this.way = way;
    this.paceNs = paceNs;
  }

  /// Asks until it is stopped.
  void ask() {
    SimRequest last = request;
    boolean isWaiting =
        last != null && !last.isOver() && group.world.nowNs() - sentNs < PATIENCE_NS;
    if (!isWaiting && !isStopped) {
      if (last != null && (last.isRefused() || !last.isOver())) {
        way.turn();
      }
      send();
    }
    group.world.after(group.world.between(paceNs / 4, paceNs), this::ask);
  }

  void hold(boolean isHeld) {
    isStopped = isHeld;
  }

  private void send() {
    Bytes key = group.key(group.world.random.nextInt(SimulatedGroup.KEYS));
    if (group.world.chance(20)) {
      read(key);
    }
    boolean isRead = group.world.chance(30);
    SimRequest next =
        new SimRequest(
            key, isRead ? 0 : group.nextNumber(), Set.copyOf(group.watch.acknowledged(key)));
    request = next;
    sentNs = group.world.nowNs();
    if (!isRead) {
      group.watch.asked(next);
    }
    way.send(next);
  }

  /// Reads on any node, by a connection of its own on which READONLY was sent.
  private void read(Bytes key) {
    SimServer server = group.copy(group.world.random.nextInt(group.copies().size())).server();
    if (server != null) {
      SimRequest next = SimRequest.ofReader(key);
      server.laterOnLoop(group.world.delayNs(MS, 20 * MS), () -> server.execute(next));
    }
  }
}
