package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SerializedCallbackTest {
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicInteger entered = new AtomicInteger();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /// The port has no Raft node, so each heartbeat is answered with an error.
  @Test
  void theAnswerToAHeartbeatWaitsWhileAnotherIsBeingCounted() throws Exception {
    PeerAddress other = new PeerAddress("127.0.0.1", ThreePeers.freePorts(1).getFirst(), 0, 1);
    AppendEntriesRequest heartbeat =
        AppendEntriesRequest.newBuilder()
            .setGroupId("g")
            .setServerId(other.toString())
            .setPeerId(other.toString())
            .setTerm(1)
            .setPrevLogTerm(0)
            .setPrevLogIndex(0)
            .setCommittedIndex(0)
            .build();
    try (TestPort port = TestPort.open(other)) {
      NettyRpcClient client = new NettyRpcClient(port.transport);
      client.init(new PeerNodeOptions(port.transport, 1_000, 1));
      client.invokeAsync(other.endpoint(), heartbeat, null, new Counting(), 5_000);
      client.invokeAsync(other.endpoint(), heartbeat, null, new Counting(), 5_000);

      Await.until(
          "both are answered",
          () ->
              entered.get() == 2
                  || (entered.get() == 1
                      && threads.stream().anyMatch(it -> it.getState() == Thread.State.BLOCKED)));
      assertThat(entered).hasValue(1);
      released.complete(null);
      Await.until("the second is counted", () -> entered.get() == 2);
    } finally {
      released.complete(null);
    }
  }

  /// Runs on a thread of its own, as the answers of different members do.
  private final class Counting implements InvokeCallback {
    @Override
    public void complete(Object result, Throwable cause) {
      entered.incrementAndGet();
      released.join();
    }

    @Override
    public Executor executor() {
      return task -> threads.add(Thread.ofPlatform().start(task));
    }
  }
}
