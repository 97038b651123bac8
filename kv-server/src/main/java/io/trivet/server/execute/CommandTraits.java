package io.trivet.server.execute;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.EntryHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.resp.Request;

/// Properties of a command that its execution depends on.
public final class CommandTraits {
  private static final int FRAME_SLACK_BYTES = 4096;

  private CommandTraits() {}

  /// Whether a command changes no key. PFCOUNT does, though it counts as a read.
  public static boolean onlyReads(CommandSpec spec) {
    return spec.has(CommandFlag.READONLY) && !spec.has(CommandFlag.MAY_REPLICATE);
  }

  /// Whether a command uses the values of its keys, or only their metadata.
  public static boolean needsValues(CommandSpec spec) {
    return !(spec.handler() instanceof EntryHandler)
        && !(spec.handler() instanceof ScriptHandler)
        && spec.handler() != FlowHandler.WATCH;
  }

  /// Whether a value that a command has loaded may have to stay in memory until a checkpoint.
  /// Commands such as DEL and MSET keep nothing that they have loaded.
  public static boolean mayChangeValues(CommandSpec spec) {
    boolean keepsNoValue =
        spec.handler() instanceof EntryHandler
            && !(spec.handler() instanceof EntryHandler.OfExpiry);
    return spec.mayWrite() && !keepsNoValue;
  }

  /// Whether CLIENT TRACKING remembers the keys of a command.
  public static boolean isTracked(CommandSpec spec) {
    return spec.readsKeys() && spec.has(CommandFlag.READONLY);
  }

  /// The same for one request: SET without GET or a comparison only overwrites its key.
  public static boolean needsValues(CommandSpec spec, Request request) {
    return needsValues(spec)
        && (spec.keyFlagBits(request, KeyFlag.VARIABLE_FLAGS.bit()) & KeyFlag.OW.bit()) == 0;
  }

  /// Whether a command sends a message to subscribers.
  public static boolean publishes(CommandSpec spec) {
    return spec.has(CommandFlag.PUBSUB) && spec.has(CommandFlag.MAY_REPLICATE);
  }

  /// Estimates what a request adds to the WAL, unless it copies stored data.
  public static int frameBytes(Request request) {
    long bytes = FRAME_SLACK_BYTES;
    for (int i = 0; i < request.count(); i++) {
      bytes += request.length(i);
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }
}
