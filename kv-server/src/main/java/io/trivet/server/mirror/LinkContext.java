package io.trivet.server.mirror;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.crossshard.host.EpochLog;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.link.KeyOwnership;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// What the links of one epoch work with.
record LinkContext(
    RunningShard shard,
    KeyOwnership keys,
    EpochLog log,
    Storage storage,
    ServerAccess server,
    AgentScheduler thread) {

  /// Work that may wait for the disk.
  @FunctionalInterface
  interface DiskWork<T> {
    T run() throws IOException;
  }

  Keyspace keyspace() {
    return storage.keyspace();
  }

  /// Completes with the sequence once it is durable on every in-sync copy.
  CompletableFuture<Long> durable(long sequence) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    log.whenDurable(sequence, () -> done.complete(sequence));
    return done;
  }

  /// Runs work on a worker, and completes on the shard's thread.
  <T> CompletableFuture<T> onWorker(DiskWork<T> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    server
        .background()
        .execute(() -> {
          try {
            if (!shard.equals(server.runningShards().find(shard.shard()))) {
              throw new CommandError(ErrorText.LINK_NOT_PRIMARY);
            }
            T result = work.run();
            thread.execute(() -> done.complete(result));
          } catch (IOException | RuntimeException e) {
            thread.execute(() -> done.completeExceptionally(e));
          }
        });
    return done;
  }

  /// @throws CommandError if this member lacks the database
  void requireDatabase(int database) {
    if (database < 0 || database >= keyspace().databaseCount()) {
      throw new CommandError(ErrorText.LINK_NO_DATABASE, database);
    }
  }
}
