package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The requests that wait to share a transaction, and those of their kind that are in flight.
///
/// Threads: the shard's. Fewer than [#MAX_REQUESTS] wait, because a full batch starts at once.
final class BatchQueue {
  private static final int MAX_REQUESTS = 64;

  /// So many clients never wait for each other. Pops of the same keys would wait anyway.
  static final int MAX_IN_FLIGHT = 3;

  /// Keeps every step on its event loop.
  private static final int MAX_BATCH_BYTES = 128 << 10;

  private static final int MAX_REQUEST_BYTES = 8 << 10;
  private static final int MAX_REQUEST_ARGUMENTS = 256;

  final Kind kind;
  final SequencedSet<BatchMember> waiting = new LinkedHashSet<>();

  /// The transactions for which the next batch waits.
  final Set<CrossShardRequest> inFlight = new HashSet<>();

  /// A read would wait for two fsyncs beside a write, and a command for the rounds of a script.
  enum Access {
    READ,
    WRITE,
    POP,
    READ_SCRIPT,
    WRITE_SCRIPT;

    static Access of(boolean writes, boolean isScript) {
      if (isScript) {
        return writes ? WRITE_SCRIPT : READ_SCRIPT;
      }
      return writes ? WRITE : READ;
    }

    boolean isScript() {
      return this == READ_SCRIPT || this == WRITE_SCRIPT;
    }

    boolean onlyReads() {
      return this == READ || this == READ_SCRIPT;
    }
  }

  /// What the requests of a batch have in common.
  ///
  /// @param pop the arguments of a pop from several keys; else empty
  /// @param database of such a pop
  record Kind(Caller caller, Access access, List<Bytes> pop, int database) {
    /// Null for a request that is too large to share a transaction.
    static @Nullable Kind of(BatchMember member) {
      boolean writes = false;
      long arguments = 0;
      for (Call call : member.calls()) {
        writes |= call.spec().mayWrite();
        arguments += call.request().count();
      }
      if (arguments > MAX_REQUEST_ARGUMENTS || bytes(member) > MAX_REQUEST_BYTES) {
        return null;
      }
      Call first = member.calls().getFirst();
      return first.spec().strategy() instanceof ShardStrategy.FirstReady
          ? new Kind(
              member.caller(),
              Access.POP,
              first.request().words(0, first.request().count()),
              first.databaseIndex())
          : new Kind(member.caller(), Access.of(writes, member.script() != null), List.of(), 0);
    }

    boolean isPop() {
      return access == Access.POP;
    }
  }

  BatchQueue(Kind kind) {
    this.kind = kind;
  }

  /// Whether the next batch should start.
  boolean isReady() {
    return waiting.size() >= MAX_REQUESTS
        || (!waiting.isEmpty() && inFlight.size() < (kind.isPop() ? 1 : MAX_IN_FLIGHT));
  }

  /// Removes the oldest request, and those behind it that fit in its transaction.
  ///
  /// @param alone gets those that may not follow an earlier member; they would hold up the queue
  List<BatchMember> takeBatch(List<BatchMember> alone) {
    if (waiting.size() == 1) {
      return List.of(waiting.removeFirst());
    }
    List<BatchMember> batch = new ArrayList<>();
    WaiterOrder waiters = new WaiterOrder();
    long bytes = 0;
    while (!waiting.isEmpty() && bytes + bytes(waiting.getFirst()) <= MAX_BATCH_BYTES) {
      BatchMember next = waiting.removeFirst();
      if (admits(waiters, next)) {
        batch.add(next);
        bytes += bytes(next);
        next.calls().forEach(call -> waiters.add(call.spec(), call.request()));
      } else {
        alone.add(next);
      }
    }
    return batch;
  }

  private static boolean admits(WaiterOrder waiters, BatchMember member) {
    for (Call call : member.calls()) {
      if (!waiters.admits(call.spec(), call.request())) {
        return false;
      }
    }
    return true;
  }

  private static long bytes(BatchMember member) {
    long bytes = 0;
    for (Call call : member.calls()) {
      bytes += call.request().extentBytes();
    }
    return bytes;
  }
}
