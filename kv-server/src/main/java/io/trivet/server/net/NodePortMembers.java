package io.trivet.server.net;

import io.netty.channel.EventLoop;
import io.trivet.server.session.LocalMember;
import io.trivet.server.thread.RootTask;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// The members that execute commands for clients of the node port. They come and go while the
/// port's connections stay (ADR 0064).
///
/// Threads: any but an event loop, since most methods wait until all loops have followed.
public final class NodePortMembers {
  private final Map<EventLoop, MemberLoops> loops = new HashMap<>();

  /// @param own the member that owns the port, with its loops
  NodePortMembers(LocalMember own, Collection<CommandLoop> ownLoops) {
    ownLoops.forEach(loop -> loops.put(loop.eventLoop(), new MemberLoops(own, loop)));
  }

  /// Names the shard whose member executes commands without keys, whenever that member runs.
  public void prefer(int shard) {
    onEachLoop(each -> each.shards().prefer(shard)).join();
  }

  MemberLoops of(EventLoop loop) {
    return Objects.requireNonNull(loops.get(loop));
  }

  /// Routes commands to a member from the return on.
  Attachment attach(LocalMember member, Map<EventLoop, CommandLoop> itsLoops) {
    Attachment attachment = new Attachment(member.shard(), itsLoops);
    onEachLoop(each -> each.attach(member, attachment.loopAt(each))).join();
    return attachment;
  }

  private CompletableFuture<?> onEachLoop(Consumer<MemberLoops> step) {
    return CompletableFuture.allOf(
        loops.values().stream()
            .map(each ->
                CompletableFuture.runAsync(RootTask.of(() -> step.accept(each)), each.eventLoop()))
            .toArray(CompletableFuture[]::new));
  }

  /// One run of a member. Its methods do not wait.
  final class Attachment {
    private final int shard;
    private final Map<EventLoop, CommandLoop> itsLoops;

    private Attachment(int shard, Map<EventLoop, CommandLoop> itsLoops) {
      this.shard = shard;
      this.itsLoops = itsLoops;
    }

    private CommandLoop loopAt(MemberLoops each) {
      return Objects.requireNonNull(itsLoops.get(each.eventLoop()));
    }

    /// See [MemberLoops#endTenure].
    CompletableFuture<?> endTenure() {
      return onEachLoop(each -> each.endTenure(shard, loopAt(each)));
    }

    /// See [MemberLoops#detach].
    CompletableFuture<?> detach(long patienceMs) {
      Queue<CompletableFuture<?>> ends = new ConcurrentLinkedQueue<>();
      return onEachLoop(each -> ends.add(each.detach(shard, loopAt(each), patienceMs)))
          .thenCompose(_ -> CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)));
    }
  }
}
