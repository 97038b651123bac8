package io.trivet.raft.jraft;

import io.trivet.raft.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The members of a group that have lately asked this one to admit them. A majority of them proves
/// that the quorum is lost, and not only out of reach.
///
/// Threads: any.
final class AdmissionRequests {
  /// They ask once in each election timeout; a busy machine is later.
  private static final int LEAST_FRESH_MS = 3_000;

  private final List<PeerAddress> members;
  private final long freshNs;
  private final Map<NodeAddress, Request> newest = new ConcurrentHashMap<>();

  private record Request(PeerAddress member, long atNs) {}

  AdmissionRequests(QuorumSettings settings) {
    members = settings.members();
    freshNs = TimeUnit.MILLISECONDS.toNanos(Math.max(LEAST_FRESH_MS, settings.answerTimeoutMs()));
  }

  /// Whether the group is configured with a member at that address.
  boolean isConfigured(PeerAddress member) {
    return members.stream().anyMatch(member::isAt);
  }

  /// A member has asked.
  void note(PeerAddress member, long nowNs) {
    newest.values().removeIf(request -> nowNs - request.atNs() >= freshNs);
    newest.put(member.node(), new Request(member, nowNs));
  }

  /// Those who still ask, each under its newest generation.
  List<PeerAddress> fresh(long nowNs) {
    return newest.values().stream()
        .filter(request -> nowNs - request.atNs() < freshNs)
        .map(Request::member)
        .toList();
  }
}
