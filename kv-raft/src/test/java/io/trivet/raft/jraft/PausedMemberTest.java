package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.timer.Timer;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member that was paused does not end the leader's term, on the real library.
@Tag("servers")
@Timeout(60)
final class PausedMemberTest {
  private static final int ELECTION_TIMEOUT_MS = 1_000;

  private ThreePeers peers;
  private QuorumPeer leader;
  private GuardedNode node;

  @BeforeEach
  void start(@TempDir Path parent) throws IOException {
    peers = ThreePeers.create(parent, ELECTION_TIMEOUT_MS, 1_000).startAll();
    for (QuorumPeer peer : peers.running.values()) {
      Await.until("all follow", peer::isConfirmed);
    }
    leader = peers.leading();
    node =
        (GuardedNode)
            NodeManager.getInstance().get(ThreePeers.GROUP, leader.settings.self().peerId());
  }

  @AfterEach
  void stop() {
    peers.close();
  }

  /// The leader's timer and its event loop stand still, and the timer continues first.
  @Test
  void pausedLeaderDoesNotStepDown() throws Exception {
    Timer checks = JRaftUtils.raftTimerFactory().getStepDownTimer(true, "");
    CompletableFuture<Void> paused = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<Boolean> leadsAfterTheCheck = new CompletableFuture<>();
    checks.newTimeout(
        _ -> {
          paused.complete(null);
          resumed.join();
        },
        0,
        TimeUnit.MILLISECONDS);
    paused.join();
    try (Closeable _ = leader.fallSilent()) {
      long endMs = Utils.monotonicMs() + ELECTION_TIMEOUT_MS;
      Await.until("the end of the pause", () -> Utils.monotonicMs() > endMs);
      checks.newTimeout(
          _ -> leadsAfterTheCheck.complete(node.isLeader()), 0, TimeUnit.MILLISECONDS);
      resumed.complete(null);

      assertThat(leadsAfterTheCheck.get()).isTrue();
    } finally {
      resumed.complete(null);
      checks.stop();
    }
  }

  /// The library keeps the time at which the slowest live follower was last heard.
  @Test
  void leaderRefusesThePreVoteOfAPausedFollower() throws Exception {
    RequestVoteRequest request =
        RequestVoteRequest.newBuilder()
            .setGroupId(ThreePeers.GROUP)
            .setServerId(peers.following().settings.self().peerId().toString())
            .setPeerId(node.getServerId().toString())
            .setPreVote(true)
            .setTerm(Long.MAX_VALUE)
            .setLastLogTerm(Long.MAX_VALUE)
            .setLastLogIndex(Long.MAX_VALUE)
            .build();
    Field lastHeardMs = NodeImpl.class.getDeclaredField("lastLeaderTimestamp");
    lastHeardMs.setAccessible(true);
    lastHeardMs.setLong(node, Utils.monotonicMs() - ELECTION_TIMEOUT_MS);

    var answer = (RequestVoteResponse) node.handlePreVoteRequest(request);

    assertThat(answer.hasErrorResponse()).isFalse();
    assertThat(answer.getGranted()).isFalse();
  }
}
