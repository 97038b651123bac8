package io.trivet.server.execute;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.EntryHandler;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.resp.Request;

/// Which writes may use the disk reserve, so that a full disk can be emptied (ADR 0104). An
/// instance judges the writes of one script, or of one shard's part in a transaction.
///
/// Threads: one at a time.
public final class DrainRule {
  /// Job queues record what they have popped. A script may add so much after a removal.
  private static final int MAX_ADDED_BYTES = 64 << 10;

  private boolean hasRemoved;
  private long addedBytes;
  private boolean onlyDrains = true;

  /// Whether a write removes or consumes data, or at least logs no new value. These are the writes
  /// that run when memory is full, with LMOVE, and without RENAME and MOVE, which may copy a value.
  public static boolean drains(CommandSpec spec) {
    if (spec.group() == CommandGroup.GENERIC) {
      return spec.handler() instanceof EntryHandler;
    }
    return !spec.has(CommandFlag.DENY_OOM)
        || (spec.group() == CommandGroup.LIST
            && spec.keySpecs().getFirst().flags().contains(KeyFlag.DELETE));
  }

  /// Takes the next command into account.
  public void add(CommandSpec spec, Request request, boolean isInScript) {
    if (!onlyDrains || !spec.has(CommandFlag.WRITE)) {
      return;
    }
    if (drains(spec)) {
      hasRemoved = true;
      return;
    }
    for (int i = 0; i < request.count(); i++) {
      addedBytes += request.length(i);
    }
    boolean mayCopy = spec.keySpecs().size() != 1 || spec.group() == CommandGroup.GENERIC;
    onlyDrains = isInScript && hasRemoved && !mayCopy && addedBytes <= MAX_ADDED_BYTES;
  }

  /// Data is added otherwise than by a command.
  public void addData() {
    onlyDrains = false;
  }

  /// Whether a script has added data after a removal. A producer may do that too, so it must leave
  /// part of the reserve to the consumers.
  boolean hasAdded() {
    return addedBytes > 0;
  }

  /// Whether all writes so far may use the reserve.
  public boolean onlyDrains() {
    return onlyDrains;
  }
}
