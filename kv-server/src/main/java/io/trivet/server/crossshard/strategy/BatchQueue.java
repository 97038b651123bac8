package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The requests that wait to share a transaction, and those of their kind that are in flight.
///
/// Threads: the shard's. Fewer than [#MAX_REQUESTS] wait, because a full batch starts at once.
final class BatchQueue {
  private static final int MAX_REQUESTS = 64;

  /// So many clients wait for each other only if they write the same keys.
  static final int MAX_IN_FLIGHT = 3;

  /// A batch waits while the requests in flight outnumber its own by more, because much of a
  /// transaction's cost does not depend on its size (ADR 0140).
  static final int MAX_SIZE_GAP = 3;

  /// Keeps every step on its event loop.
  private static final int MAX_BATCH_BYTES = 128 << 10;

  private static final int MAX_REQUEST_BYTES = 8 << 10;
  private static final int MAX_REQUEST_ARGUMENTS = 256;

  final Kind kind;
  boolean isAdvanceScheduled;

  private final SequencedMap<CrossShardRequest, Waiting> waiting = new LinkedHashMap<>();

  /// The batches for which the next one waits.
  private final List<Batch> inFlight = new ArrayList<>(MAX_IN_FLIGHT);

  /// Those, and the slow ones that are not yet due to be cancelled. Requests for their keys wait.
  private final List<Batch> running = new ArrayList<>(MAX_IN_FLIGHT);

  /// Requests that start together.
  static final class Batch {
    final List<BatchMember> members = new ArrayList<>();

    /// Those that may not follow an earlier member. They run alone, or they would hold up the
    /// queue.
    final List<BatchMember> excluded = new ArrayList<>(0);

    private WrittenKeys keys = WrittenKeys.NONE;
  }

  /// @param blocker a batch that wrote one of its keys when it arrived. Starting beside that would
  ///   make its whole batch retry. It waits for no later one, so it cannot starve
  private record Waiting(BatchMember member, WrittenKeys keys, @Nullable Batch blocker) {}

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

    /// Written out, because the generated methods are slow until they are fully compiled.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Kind that
          && access == that.access
          && database == that.database
          && Objects.equals(caller, that.caller)
          && pop.equals(that.pop);
    }

    @Override
    public int hashCode() {
      return isPop() ? pop.hashCode() : access.name().hashCode();
    }
  }

  BatchQueue(Kind kind) {
    this.kind = kind;
  }

  void add(BatchMember member) {
    WrittenKeys keys =
        kind.isPop() || kind.access.onlyReads() ? WrittenKeys.NONE : WrittenKeys.of(member);
    Batch blocker = null;
    for (Batch batch : running) {
      if (batch.keys.containsAny(keys)) {
        blocker = batch;
      }
    }
    waiting.put(member, new Waiting(member, keys, blocker));
  }

  /// Removes a request that waits.
  void remove(CrossShardRequest member) {
    waiting.remove(member);
  }

  /// Only requests for its keys wait for this batch from now on.
  void markSlow(Batch batch) {
    inFlight.remove(batch);
  }

  /// No request waits for this batch any more.
  void forget(Batch batch) {
    inFlight.remove(batch);
    running.remove(batch);
  }

  boolean isIdle() {
    return waiting.isEmpty() && running.isEmpty();
  }

  /// Whether the next batch must start at once.
  boolean isFull() {
    return waiting.size() >= MAX_REQUESTS;
  }

  /// Removes the next batch, which is then in flight; null if none should start yet.
  @Nullable Batch poll() {
    if (isFull()) {
      return take(List.copyOf(waiting.values()));
    }
    if (inFlight.size() >= (kind.isPop() ? 1 : MAX_IN_FLIGHT)) {
      return null;
    }
    List<Waiting> ready = new ArrayList<>(waiting.size());
    for (Waiting each : waiting.values()) {
      if (!running.contains(each.blocker)) {
        ready.add(each);
      }
    }
    int requests = 0;
    for (Batch batch : inFlight) {
      requests += batch.members.size();
    }
    return ready.isEmpty() || ready.size() + MAX_SIZE_GAP < requests ? null : take(ready);
  }

  /// Takes the oldest of these requests, and those behind it that fit in its transaction.
  private Batch take(List<Waiting> ready) {
    Batch batch = new Batch();
    List<WrittenKeys> keys = new ArrayList<>(ready.size());
    WaiterOrder waiters = new WaiterOrder();
    long bytes = 0;
    for (Waiting next : ready) {
      if (bytes + bytes(next.member) > MAX_BATCH_BYTES) {
        break;
      }
      waiting.remove(next.member);
      if (admits(waiters, next.member)) {
        batch.members.add(next.member);
        keys.add(next.keys);
        bytes += bytes(next.member);
        for (Call call : next.member.calls()) {
          waiters.add(call.spec(), call.request());
        }
      } else {
        batch.excluded.add(next.member);
      }
    }
    batch.keys = WrittenKeys.union(keys);
    inFlight.add(batch);
    running.add(batch);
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
