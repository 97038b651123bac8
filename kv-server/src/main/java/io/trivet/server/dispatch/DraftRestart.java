package io.trivet.server.dispatch;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.ScriptRunner;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.session.Session;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryFullException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A script or EXEC whose cold values do not fit in memory together starts again as a coordinated
/// transaction, which needs only a few of them at a time (ADR 0102).
final class DraftRestart {
  private DraftRestart() {}

  /// Whether a request that has had no effect can do so.
  static boolean isPossible(Session session, CommandSpec spec, Keyspace keyspace) {
    return (spec.handler() instanceof ScriptRunner || spec.handler() == FlowHandler.EXEC)
        && keyspace.allowsFormat4()
        && WorkerExecution.isRepeatable(session, spec)
        && CrossShardRules.mayRestartInOwnShard(session);
  }

  /// Whether a load has failed for lack of memory.
  static boolean lacksMemory(@Nullable IOException failure) {
    return failure != null && failure.getCause() instanceof MemoryFullException;
  }
}
