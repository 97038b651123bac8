package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The positive control of E4, on the real library. The planted bug is a read that bypasses the
/// guard of [GuardedNode].
@Tag("controls")
final class LeavingLeaderTest {
  /// The leader steps down about this long after it has lost its majority; both reads come before.
  private static final int ELECTION_TIMEOUT_MS = 2_000;

  @TempDir private Path parent;

  /// The new voters are 1 and 2. Member 2 is down, so no majority of them can confirm a read.
  @Test
  void confirmsAReadOnlyWithoutItsGuard() throws Throwable {
    try (RosterPeers peers = new RosterPeers(parent, ELECTION_TIMEOUT_MS)) {
      peers.lead(0);
      Await.until("it follows", peers.running.get(1)::isConfirmed);
      PeerAddress self = peers.raft(0).self();
      RaftMember leader = peers.raft(0).member();
      GuardedNode node =
          (GuardedNode) NodeManager.getInstance().get(ThreePeers.GROUP, self.peerId());
      MethodHandle guarded = readHandlerOf(GuardedNode.class);
      MethodHandle planted = readHandlerOf(NodeImpl.class);

      peers.kill(2);
      leader.change(leader.members(), leader.members().without(self), _ -> {});

      assertThat(leader.members().contains(self)).isFalse();
      assertThat(confirms(node, guarded)).as("E4").isFalse();
      assertThat(confirms(node, planted)).as("with the planted bug").isTrue();
    }
  }

  /// That class's own implementation, as `super` would call it.
  private static MethodHandle readHandlerOf(Class<? extends NodeImpl> type)
      throws ReflectiveOperationException {
    return MethodHandles.privateLookupIn(GuardedNode.class, MethodHandles.lookup())
        .findSpecial(
            type,
            "handleReadIndexRequest",
            MethodType.methodType(void.class, ReadIndexRequest.class, RpcResponseClosure.class),
            GuardedNode.class);
  }

  private static boolean confirms(GuardedNode node, MethodHandle handler) throws Throwable {
    ReadIndexRequest request =
        ReadIndexRequest.newBuilder()
            .setGroupId(ThreePeers.GROUP)
            .setServerId(node.getServerId().toString())
            .build();
    CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
    handler.invoke(
        node,
        request,
        new RpcResponseClosureAdapter<ReadIndexResponse>() {
          @Override
          public void run(Status status) {
            isConfirmed.complete(status.isOk() && getResponse().getSuccess());
          }
        });
    return isConfirmed.get(20, TimeUnit.SECONDS);
  }
}
