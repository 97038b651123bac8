package io.trivet.server.crossshard.step;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Collects the operations of one shard's step. A method that returns an index gives the position
/// of its result in the [StepResult].
///
/// All keys that the operations use must be claimed, here or earlier in the attempt. That includes
/// the target of MOVE or COPY in its database. Commands that use the whole keyspace or the function
/// libraries need a [Claim.Shard].
///
/// Threads: one.
public final class StepBuilder {
  private final Caller caller;
  private final Set<Claim> claims = new LinkedHashSet<>();
  private final List<Operation> operations = new ArrayList<>();

  public StepBuilder(Caller caller) {
    this.caller = caller;
  }

  /// Reserves a key or the shard before the first operation; returns this.
  public StepBuilder claim(Claim claim) {
    claims.add(claim);
    return this;
  }

  /// Adds an [Operation.Run]; the request must stay valid until [#build].
  ///
  /// @param command the name of its `CommandSpec`
  public int run(int database, String command, Request request) {
    return add(new Operation.Run(database, command, request));
  }

  /// Adds an [Operation.DryRun], like [#run].
  public int dryRun(int database, String command, Request request) {
    return add(new Operation.DryRun(new Operation.Run(database, command, request)));
  }

  /// Adds an [Operation.Savepoint].
  public void savepoint() {
    add(new Operation.Savepoint());
  }

  /// Adds an [Operation.RollBack].
  public void rollBack() {
    add(new Operation.RollBack());
  }

  /// Adds an [Operation.Inspect], and a shared claim on its key.
  public int inspect(int database, Bytes key) {
    claim(new Claim.Key(database, key, false));
    return add(new Operation.Inspect(database, key));
  }

  /// Adds an [Operation.Export], and a shared claim on its key.
  public int export(int database, Bytes key, boolean withContent) {
    claim(new Claim.Key(database, key, false));
    return add(new Operation.Export(database, key, withContent));
  }

  /// Adds an [Operation.RunBorrowing]. Borrowed keys are claimed only on their own shards.
  public int runBorrowing(int database, String command, Request request, List<Bytes> borrowed) {
    return add(new Operation.RunBorrowing(new Operation.Run(database, command, request), borrowed));
  }

  /// Adds an [Operation.Adopt]. The keys that it changes must be claimed exclusively.
  public void adopt(Bytes changes) {
    add(new Operation.Adopt(changes));
  }

  /// Adds an [Operation.Chunked].
  public int chunked(ChunkOperation operation) {
    return add(new Operation.Chunked(operation));
  }

  /// Adds an [Operation.AdvanceClock].
  public int advanceClock(long timeUs) {
    return add(new Operation.AdvanceClock(timeUs));
  }

  /// Adds any operation, and no claim.
  public int add(Operation operation) {
    operations.add(operation);
    return operations.size() - 1;
  }

  /// The step; without operations it only reserves.
  public Step build() {
    Bytes commands =
        operations.isEmpty()
            ? Bytes.EMPTY
            : StepCodec.encode(new StepCodec.Content(caller, operations));
    return new Step(List.copyOf(claims), commands);
  }
}
