package io.trivet.server.replication;

import io.trivet.raft.agent.ReadGrant;
import io.trivet.storage.time.Clock;
import java.util.ArrayDeque;

/// Renews a standby's read lease over one connection, while its copy wants one (ADR 0183).
///
/// Threads: the event loop of the link; [#isActive] any.
final class ReadLeaseRenewal {
  private static final int INTERVAL_MS = 50;

  /// A copy that needs longer to apply a frame lets its lease expire, because commits wait for it.
  private static final long MAX_APPLY_NS = 250 * Clock.NS_PER_MS;

  /// More than the longest round trip holds.
  private static final int MAX_UNANSWERED = 32;

  private final LinkChannel link;
  private final StandbyCopy copy;
  private final int epoch;
  private final long session;

  /// When each unanswered request was sent, oldest first.
  private final ArrayDeque<Long> sentNs = new ArrayDeque<>();

  private long answered;

  /// An end of the WAL that is to be applied, and when it was written.
  private long probeSequence;

  private long probeNs;
  private volatile boolean isActive;
  private boolean isStopped;

  ReadLeaseRenewal(LinkChannel link, StandbyCopy copy, int epoch, long session) {
    this.link = link;
    this.copy = copy;
    this.epoch = epoch;
    this.session = session;
  }

  /// Whether commits may wait for what the copy has applied.
  boolean isActive() {
    return isActive;
  }

  /// Begins to renew if the copy wants a lease.
  void tick() {
    if (!isActive && copy.wantsReadLease()) {
      isActive = true;
      renew();
    }
  }

  private void renew() {
    if (isStopped || !copy.wantsReadLease()) {
      isActive = false;
      return;
    }
    long nowNs = link.clock().monotonicNs();
    if (copy.appliedSequence() >= probeSequence) {
      boolean wasInTime = nowNs - probeNs < MAX_APPLY_NS;
      probeSequence = copy.writtenSequence();
      probeNs = nowNs;
      if (wasInTime && sentNs.size() < MAX_UNANSWERED) {
        sentNs.add(nowNs);
        link.send(
            new LinkMessage.ReadLeaseWanted(
                epoch, session, answered + sentNs.size(), copy.takeUsedKeys()));
      }
    }
    link.after(INTERVAL_MS, this::renew);
  }

  /// Takes the answer to the oldest request.
  void take(ReadGrant grant) throws MalformedMessageException {
    if (sentNs.isEmpty() || grant.request() != answered + 1) {
      throw new MalformedMessageException("a read lease that was not requested");
    }
    answered++;
    long requestedNs = sentNs.remove();
    if (grant.durationNs() == 0) {
      copy.dropReadLease();
      link.send(new LinkMessage.ReadLeaseReturned(epoch, session, grant.request()));
    } else if (copy.appliedSequence() >= grant.fromSequence()) {
      copy.readLeaseGranted(epoch, requestedNs + grant.durationNs());
    }
  }

  /// The connection has ended.
  void stop() {
    isStopped = true;
    copy.dropReadLease();
  }
}
