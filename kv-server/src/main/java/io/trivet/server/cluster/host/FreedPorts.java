package io.trivet.server.cluster.host;

import io.trivet.raft.map.FreedPort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// Keeps the ports answering MOVED that members have left, for as long as the map lists them.
///
/// Threads: the host's.
final class FreedPorts {
  private final MemberRunner runner;
  private final Executor host;
  private final Runnable changed;
  private final SortedMap<Integer, Open> byOffset = new TreeMap<>();
  private final Set<Integer> closing = new HashSet<>();

  private record Open(int shard, MemberRunner.Running port) {}

  /// @param changed told on the host's thread when a port has closed
  FreedPorts(MemberRunner runner, Executor host, Runnable changed) {
    this.runner = runner;
    this.host = host;
    this.changed = changed;
  }

  /// Opens and closes ports.
  ///
  /// @param freed those of this node that no member has or is about to get
  void follow(List<FreedPort> freed) {
    byOffset.forEach((offset, open) -> {
      boolean isListed =
          freed.stream()
              .anyMatch(port -> port.portOffset() == offset && port.shard() == open.shard);
      if (!isListed && closing.add(offset)) {
        open.port.stop(() -> host.execute(() -> closed(offset)));
      }
    });
    for (FreedPort port : freed) {
      byOffset.computeIfAbsent(
          port.portOffset(), _ -> new Open(port.shard(), runner.redirect(port)));
    }
  }

  private void closed(int offset) {
    byOffset.remove(offset);
    closing.remove(offset);
    changed.run();
  }

  /// Whether the port is open, so that no member can have it yet.
  boolean holds(int portOffset) {
    return byOffset.containsKey(portOffset);
  }

  /// How many are open.
  int count() {
    return byOffset.size();
  }
}
