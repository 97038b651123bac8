package io.trivet.server.net;

import io.netty.channel.EventLoop;
import io.trivet.server.route.LocalShards;
import io.trivet.server.session.LocalMember;
import io.trivet.server.thread.RootTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The node port's connections on one event loop, and the members that execute their commands
/// there.
///
/// Threads: that event loop.
final class MemberLoops {
  private static final long POLL_MS = 1;

  private final CommandLoop own;
  private final LocalShards shards;
  private final Map<Integer, CommandLoop> loops = new HashMap<>();
  private final Set<MemberBinding> connections = new LinkedHashSet<>();

  /// @param own the loop of the member that owns the port
  MemberLoops(LocalMember member, CommandLoop own) {
    this.own = own;
    this.shards = new LocalShards(member);
    loops.put(member.shard(), own);
  }

  EventLoop eventLoop() {
    return own.eventLoop();
  }

  LocalShards shards() {
    return shards;
  }

  /// The loop of a member that [#shards] has.
  CommandLoop loopOf(LocalMember member) {
    return Objects.requireNonNull(loops.get(member.shard()));
  }

  void add(MemberBinding connection) {
    connections.add(connection);
  }

  void remove(MemberBinding connection) {
    connections.remove(connection);
  }

  /// Commands may be routed to a member from now on.
  void attach(LocalMember member, CommandLoop loop) {
    shards.add(member);
    loops.put(member.shard(), loop);
    connections.forEach(MemberBinding::returnHome);
  }

  /// A member has stepped down: nothing that it still holds may be answered.
  void endTenure(int shard, CommandLoop loop) {
    for (MemberBinding connection : List.copyOf(connections)) {
      connection.endWaitsAt(shard, loop);
      connection.closeIfInDoubt(loop);
    }
  }

  /// A member is about to stop. It gets no more commands, and some time to answer those it has.
  ///
  /// @return completes when no connection of this loop uses the member any more
  CompletableFuture<?> detach(int shard, CommandLoop loop, long patienceMs) {
    shards.remove(shard);
    loops.remove(shard);
    List<MemberBinding> all = new ArrayList<>(connections);
    all.forEach(connection -> connection.endWaitsAt(shard, loop));
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    long deadlineNs = nowNs() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    release(all, loop, deadlineNs, done);
    return done;
  }

  private void release(
      List<MemberBinding> left,
      CommandLoop loop,
      long deadlineNs,
      CompletableFuture<Boolean> done) {
    boolean isLate = nowNs() - deadlineNs >= 0;
    List<MemberBinding> busy = new ArrayList<>();
    for (MemberBinding connection : left) {
      if (!isLate && connection.awaits(loop)) {
        busy.add(connection);
      } else {
        connection.leave(loop);
      }
    }
    if (busy.isEmpty()) {
      done.complete(true);
    } else {
      Runnable again = RootTask.of(() -> release(busy, loop, deadlineNs, done));
      var _ = eventLoop().schedule(again, POLL_MS, TimeUnit.MILLISECONDS);
    }
  }

  private long nowNs() {
    return own.dispatcher().clock().monotonicNs();
  }
}
