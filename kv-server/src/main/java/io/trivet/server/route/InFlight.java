package io.trivet.server.route;

import io.trivet.server.view.ClusterFacts;

/// What a client of the node port has outstanding, as far as that decides the route of its next
/// request.
///
/// Threads: the client's event loop.
public interface InFlight {
  /// Whether all its forwarded requests are answered.
  boolean isIdle();

  /// Whether requests to a shard may be unanswered.
  boolean includes(int shard);

  /// Whether requests to any other shard may be unanswered.
  boolean includesOtherThan(int shard);

  /// Whether a request routed by these facts would use other connections than the unanswered ones,
  /// and so could overtake them.
  boolean mayBeOvertaken(ClusterFacts facts);

  /// The shard to which its WATCH was forwarded; 0 if there is none.
  int watchedShard();
}
