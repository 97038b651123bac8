package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.HandshakeMessage.Challenge;
import io.trivet.raft.peer.HandshakeMessage.Claim;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Finds out which process answers at a member's address, and where the member is if none does. It
/// makes one connection at a time to each address.
///
/// Threads: the event loop of the peer port.
final class PeerProbes {
  private static final int CONNECT_MS = 1_000;

  private final PeerGuard guard;
  private final PeerDialer dialer;
  private final EventLoop loop;
  private final Map<Target, CompletableFuture<Optional<Challenge>>> probes = new HashMap<>();

  private record Target(NodeId node, NodeAddress address) {}

  /// Who answers as a member.
  enum Found {
    /// The connector, at the address that is now recorded for the member.
    CONNECTOR,
    /// Another process.
    OTHER,
    NOBODY
  }

  PeerProbes(PeerGuard guard, PeerDialer dialer, EventLoop loop) {
    this.guard = guard;
    this.dialer = dialer;
    this.loop = loop;
  }

  /// Looks for an authenticated connector at its member's address. If nobody answers there, and no
  /// other process of the member is heard, it looks at the member's first address and at the
  /// candidates, and records where it finds the connector (ADR 0061).
  ///
  /// @param candidates empty if the connector may not move the member
  /// @return never fails; completed on the event loop
  CompletableFuture<Found> locate(Claim claim, String key, List<NodeAddress> candidates) {
    NodeId node = claim.from();
    PeerLocations locations = guard.locations();
    NodeAddress recorded = locations.routeTo(node);
    NodeAddress first = locations.firstOf(node);
    if (recorded == null || first == null) {
      return CompletableFuture.completedFuture(Found.NOBODY);
    }
    return probe(claim, key, recorded)
        .thenCompose(found -> {
          if (!locations.allowsMoves() || node.equals(guard.self())) {
            return CompletableFuture.completedFuture(found);
          }
          if (found == Found.CONNECTOR && !recorded.equals(first)) {
            var _ = search(claim, key, List.of(first), List.of()); // it may be back
          }
          List<NodeAddress> own = Stream.of(first, recorded).distinct().toList();
          List<NodeAddress> others =
              candidates.stream()
                  .filter(each -> !own.contains(each) && (!isLoopback(each) || isLoopback(first)))
                  .distinct()
                  .toList();
          boolean isTaken = locations.isRunning(node) && !guard.isCurrent(node, claim.process());
          return found != Found.NOBODY || isTaken || own.size() + others.size() == 1
              ? CompletableFuture.completedFuture(found)
              : search(claim, key, own, others);
        });
  }

  /// Probes all addresses at once; the first in their order at which the connector answers wins.
  ///
  /// @param own at which another process would be the member
  private CompletableFuture<Found> search(
      Claim claim, String key, List<NodeAddress> own, List<NodeAddress> others) {
    List<NodeAddress> all = Stream.concat(own.stream(), others.stream()).toList();
    List<CompletableFuture<Found>> answers =
        all.stream().map(address -> probe(claim, key, address)).toList();
    String before = guard.processOf(claim.from());
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          List<Found> found = answers.stream().map(CompletableFuture::join).toList();
          String now = guard.processOf(claim.from());
          if (found.subList(0, own.size()).contains(Found.OTHER)
              || !(Objects.equals(now, before) || claim.process().equals(now))) {
            return Found.OTHER;
          }
          int index = found.indexOf(Found.CONNECTOR);
          if (index < 0) {
            return Found.NOBODY;
          }
          guard.locations().move(claim.from(), all.get(index));
          return Found.CONNECTOR;
        });
  }

  private static boolean isLoopback(NodeAddress address) {
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(address.host());
    return ip == null ? address.host().equals("localhost") : ip.isLoopbackAddress();
  }

  private CompletableFuture<Found> probe(Claim claim, String key, NodeAddress address) {
    probes.values().removeIf(CompletableFuture::isDone);
    return probes
        .computeIfAbsent(new Target(claim.from(), address), this::begin)
        .thenApplyAsync(
            answer -> answer.map(it -> compare(it, claim, key)).orElse(Found.NOBODY), loop);
  }

  private static Found compare(Challenge answer, Claim claim, String key) {
    boolean isSame = answer.process().equals(claim.process()) && answer.key().equals(key);
    return isSame ? Found.CONNECTOR : Found.OTHER;
  }

  /// What the process at an address says of itself; empty if none answers as that member.
  private CompletableFuture<Optional<Challenge>> begin(Target target) {
    NodeId node = target.node();
    NodeAddress address = target.address();
    PeerLocations locations = guard.locations();
    // Under TLS, a candidate address is not yet one that the member's certificate may name.
    boolean isOwn =
        address.equals(locations.routeTo(node)) || address.equals(locations.firstOf(node));
    CompletableFuture<Channel> opened = new CompletableFuture<>();
    CompletableFuture<Optional<Challenge>> answer =
        opened
            .thenCompose(channel -> OutboundHandshake.probe(guard, node, address, channel))
            .handle((challenge, _) -> Optional.ofNullable(challenge));
    dialer.open(loop, isOwn ? guard.addressOf(node) : null, address, CONNECT_MS, opened);
    return answer;
  }
}
