package io.trivet.server.crossshard.host;

import io.netty.channel.EventLoop;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.time.Clock;
import java.util.concurrent.TimeUnit;

/// An event loop as a shard's thread. What a task throws stops the node.
public record LoopScheduler(EventLoop loop, Clock clock) implements AgentScheduler {

  @Override
  public long nowNs() {
    return clock.monotonicNs();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(RootTask.of(task));
  }

  @Override
  public void after(long delayNs, Runnable task) {
    var _ = loop.schedule(RootTask.of(task), delayNs, TimeUnit.NANOSECONDS);
  }
}
