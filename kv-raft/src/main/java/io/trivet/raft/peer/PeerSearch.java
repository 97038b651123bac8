package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.OutboundHandshake.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Looks for the nodes that this one cannot reach, without a quorum (ADR 0061).
///
/// It connects to the seeds, to the former addresses of those nodes, and to where other nodes say
/// they are, and greets whichever member answers. That member thereby learns where this node is,
/// and connects back, which tells this node where the member is. So no address is ever taken on
/// hearsay. Each member that answers also passes on its [AddressBook].
///
/// Threads: the event loop of the peer port.
final class PeerSearch {
  /// Between two rounds.
  static final int ROUND_MS = 1_000;

  private static final int CONNECT_MS = 1_000;
  private static final int MOST_TARGETS = 8;

  /// After so many rounds for the same nodes they are probably down, and it searches less often.
  private static final int EAGER_ROUNDS = 30;

  private static final int ROUNDS_PER_LATE_SEARCH = 10;

  private final PeerGuard guard;
  private final Discovery discovery;
  private final PeerDialer dialer;
  private final EventLoop loop;
  private final Map<NodeId, NodeAddress> hints = new HashMap<>();
  private final Set<NodeAddress> greeting = new HashSet<>();
  private List<NodeId> missing = List.of();
  private long rounds;
  private int searches;

  PeerSearch(PeerGuard guard, Discovery discovery, PeerDialer dialer, EventLoop loop) {
    this.guard = guard;
    this.discovery = discovery;
    this.dialer = dialer;
    this.loop = loop;
  }

  /// Searches for the nodes that were missing in the round before, too.
  void round() {
    List<NodeId> before = missing;
    missing = guard.unreached();
    hints.keySet().retainAll(missing);
    rounds = before.containsAll(missing) ? rounds + 1 : 0;
    if (guard.locations().allowsMoves()
        && missing.stream().anyMatch(before::contains)
        && (rounds <= EAGER_ROUNDS || rounds % ROUNDS_PER_LATE_SEARCH == 0)) {
      search();
    }
  }

  /// Greets some of the addresses, and others the next time.
  private void search() {
    PeerLocations locations = guard.locations();
    Set<NodeAddress> all = new LinkedHashSet<>(discovery.seeds().get());
    for (NodeId node : missing) {
      Stream.of(locations.of(node), locations.firstOf(node), hints.get(node))
          .filter(Objects::nonNull)
          .forEach(all::add);
    }
    List<NodeId> reached = guard.others().stream().filter(it -> !missing.contains(it)).toList();
    searches++;
    if (!reached.isEmpty()) {
      Stream.ofNullable(locations.of(reached.get(Math.floorMod(searches, reached.size()))))
          .forEach(this::greet);
    }
    List<NodeAddress> targets = new ArrayList<>(all);
    Collections.rotate(targets, searches * MOST_TARGETS);
    targets.stream().limit(MOST_TARGETS).forEach(this::greet);
  }

  private void greet(NodeAddress address) {
    if (!greeting.add(address)) {
      return;
    }
    CompletableFuture<Channel> opened = new CompletableFuture<>();
    var _ =
        opened
            .thenCompose(channel -> shakeHands(address, channel))
            .whenCompleteAsync((_, _) -> greeting.remove(address), loop);
    dialer.open(loop, null, address, CONNECT_MS, opened);
  }

  private CompletableFuture<Void> shakeHands(NodeAddress address, Channel channel) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    CompletableFuture<Void> done =
        outcome.thenAccept(ended -> {
          if (ended instanceof OutboundHandshake.Accepted) {
            AddressBook.ask(channel, this::hint);
          }
        });
    OutboundHandshake.begin(guard, null, address, channel, outcome);
    return done;
  }

  private void hint(Map<NodeId, NodeAddress> moved) {
    moved.forEach((node, address) -> {
      if (missing.contains(node) && !address.equals(hints.put(node, address))) {
        greet(address);
      }
    });
  }
}
