package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.resp.Request;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A client's request at its home. Its permissions and its number of arguments have been checked,
/// and it owns its requests.
public sealed interface ReceivedRequest {

  Caller caller();

  /// The database that the client has selected.
  int database();

  /// One command that uses the keyspace.
  ///
  /// @param isPermitted whether the user may still run it; asked on the shard's thread, after a
  ///   wait
  record Single(
      Caller caller, int database, CommandSpec spec, Request request, BooleanSupplier isPermitted)
      implements ReceivedRequest {}

  /// An EXEC. Its reply has one element for each queued command.
  ///
  /// @param queue SELECT and commands that use the keyspace
  /// @param isBatch whether these are separate requests, which run alone if a shard is unavailable
  record Exec(Caller caller, int database, List<Queued> queue, List<Watch> watches, boolean isBatch)
      implements ReceivedRequest {}

  /// A command of an EXEC.
  record Queued(CommandSpec spec, Request request) {}
}
