package io.trivet.server.member;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.process.Probe;
import io.trivet.server.process.Watchdog;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.SyncPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// What the watchdog sees of a node: its event loops, that of its peers too, and the logs of its
/// members.
///
/// Nothing is probed that a restart would not mend: not other nodes, a role or a lease, and not the
/// workers, on which a script may run for as long as it likes.
public record DataPath(EventLoopGroup loops, ServingPart serving) implements Watchdog.Watched {

  @Override
  public boolean hasStarted() {
    return serving.hasStarted();
  }

  @Override
  public String status() {
    return serving.status();
  }

  @Override
  public List<Probe> probe() {
    List<Probe> probes = new ArrayList<>();
    for (EventExecutor loop : loops) {
      probes.add(new Probe("event loop " + (probes.size() + 1), loop.submit(() -> {})::isDone));
    }
    PeerSide peers = serving.peers();
    if (peers != null) {
      probes.add(new Probe("peer loop", peers.transport().eventLoop().submit(() -> {})::isDone));
    }
    probes.addAll(serving.probeLogs());
    return probes;
  }

  /// Whether what the log has now has got as far as its policy takes it. A full disk is no stall:
  /// the node reads on, and takes writes again by itself.
  public static BooleanSupplier probe(GroupLog log) {
    long sequence = log.appendedSequence();
    return () -> {
      long reached =
          log.syncPolicy() == SyncPolicy.NO ? log.writtenSequence() : log.durableSequence();
      return reached >= Math.min(sequence, log.appendedSequence()) // a standby's log may be cut
          || log.isDiskFull();
    };
  }
}
