package io.trivet.server.crossshard.step;

import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// One part of a step. The operations of a step run in order, and each has one result.
public sealed interface Operation
    permits Operation.Run,
        Operation.DryRun,
        Operation.Savepoint,
        Operation.RollBack,
        Operation.Inspect,
        Operation.Export,
        Operation.RunBorrowing,
        Operation.Adopt,
        Operation.AdvanceClock,
        Operation.Chunked,
        RuleOperation {

  /// Executes a command on this shard's keys, as EXEC would: a blocking command does not wait, and
  /// an error is the reply and changes nothing.
  ///
  /// @param command its declared name, which `rename-command` does not affect
  record Run(int database, String command, Request request) implements Operation {}

  /// [Run] for its reply alone: it leaves no change, event or access.
  record DryRun(Run run) implements Operation {}

  /// Marks the state of the draft, in place of any earlier mark.
  record Savepoint() implements Operation {}

  /// Discards the changes since the last [Savepoint], which may be in an earlier step.
  record RollBack() implements Operation {}

  /// Reports a key's [KeyInfo]. That is neither an access nor a miss.
  record Inspect(int database, Bytes key) implements Operation {}

  /// Copies a key, existing or not, for a [RunBorrowing] on another shard.
  ///
  /// @param withContent false for a key that is only overwritten, deleted or tested for existence:
  ///   the copy then has only its type and expiry
  record Export(int database, Bytes key, boolean withContent) implements Operation {}

  /// [Run] for a command that also uses keys of other shards. Their copies exist only meanwhile.
  ///
  /// @param borrowed results of [Export]
  record RunBorrowing(Run run, List<Bytes> borrowed) implements Operation {}

  /// Adds to the draft what a [RunBorrowing] has done to the keys that this shard has lent.
  ///
  /// @param changes from [StepResult#changes]; those of other shards' keys are ignored
  record Adopt(Bytes changes) implements Operation {}

  /// Advances the shard's `ScriptClock`, whose time is the reply. From peer version 4 on.
  record AdvanceClock(long timeUs) implements Operation {}

  /// A part of a command that runs in chunks, from peer version 4 on.
  record Chunked(ChunkOperation operation) implements Operation {}
}
