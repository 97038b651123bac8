package io.trivet.raft.jraft;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.peer.PeerPulse;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// One member of a quorum in a test, with what it showed and its failures.
final class QuorumPeer implements AutoCloseable {

  private static final int ANSWER_SECONDS = 20;

  final QuorumSettings settings;
  final NodeId node;
  final JRaftConfigQuorum quorum;
  final List<GroupConfig> shown = new CopyOnWriteArrayList<>();
  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final TestPort port;

  QuorumPeer(QuorumSettings settings) throws IOException {
    this(settings, TestPort.open(settings.self()));
  }

  /// @param port closed with the peer
  QuorumPeer(QuorumSettings settings, TestPort port) throws IOException {
    this.settings = settings;
    this.node = new NodeId("n" + settings.self().port());
    this.port = port;
    try {
      quorum = JRaftConfigQuorum.start(settings, node, port.raft, failures::add);
    } catch (IOException | RuntimeException e) {
      port.close();
      throw e;
    }
    quorum.watch(shown::add);
  }

  Outcome propose(Proposal proposal) throws Exception {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    quorum.propose(proposal, outcome::complete);
    return outcome.get(ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  Reading read() throws Exception {
    CompletableFuture<Reading> reading = new CompletableFuture<>();
    quorum.read(reading::complete);
    return reading.get(ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  /// Whether a majority answers it.
  boolean isConfirmed() {
    try {
      return read() instanceof Reading.Confirmed;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /// Its present generation.
  int generation() {
    return quorum.raft().self().generation();
  }

  /// What an operator can ask of its node.
  QuorumRecovery recovery() {
    return port.raft.recovery();
  }

  /// Its node's port, for the members of other groups.
  RaftPort port() {
    return port.raft;
  }

  /// What the metrics of its node show.
  VoteHealth votes() {
    return port.raft.votes();
  }

  /// What it goes by in waiting for the others.
  PeerPulse pulse() {
    return port.raft.pulse();
  }

  /// Has it hear the others, or not; they hear it all the same.
  void hears(boolean isSo) {
    port.ears.open(isSo);
  }

  /// Lets the others connect to it, or not; what it asks them is answered all the same.
  void reach(boolean isPossible) {
    port.ears.reach(isPossible);
  }

  /// Ends it as a crash would: its connections first, so that it cannot hand over.
  void kill() {
    kill(() -> {});
  }

  /// As kill(); does something between the moment it is silent and the moment it is closed.
  void kill(Runnable whenSilent) {
    port.close();
    whenSilent.run();
    quorum.close();
  }

  /// Stops its event loop: connections stay open, nothing is read or written until that is closed.
  Closeable fallSilent() throws Exception {
    CountDownLatch isStopped = new CountDownLatch(1);
    CountDownLatch goesOn = new CountDownLatch(1);
    port.transport
        .eventLoop()
        .execute(() -> {
          isStopped.countDown();
          awaitQuietly(goesOn);
        });
    isStopped.await();
    return goesOn::countDown;
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    quorum.close();
    port.close();
  }
}
