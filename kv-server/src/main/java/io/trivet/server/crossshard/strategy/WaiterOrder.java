package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.Map;

/// Keeps a batch of requests from overtaking blocked clients, which are served only after it. Once
/// a command may have woken one, only more of that command may use the key, and only to add to it.
///
/// Threads: one. One for each batch.
public final class WaiterOrder {
  private final Map<Bytes, CommandSpec> signalled = new HashMap<>();

  /// A command has joined the batch.
  public void add(CommandSpec spec, Request request) {
    if (spec.mayWrite() && (maySignal(spec) || spec.databaseWord(request) >= 0)) {
      spec.keys(request, bits -> KeyFlag.writes(bits) && !takes(bits))
          .forEach(key -> signalled.put(key, spec));
    }
  }

  private static boolean maySignal(CommandSpec spec) {
    return switch (spec.group()) {
      case LIST, SORTED_SET, GEO, STREAM -> true;
      case GENERIC ->
          spec.has(CommandFlag.DENY_OOM) || spec.strategy() == ShardStrategy.Plain.BORROW;
      default -> false;
    };
  }

  /// Whether a command of a later request may join.
  public boolean admits(CommandSpec spec, Request request) {
    return signalled.isEmpty()
        || (spec.keys(request, bits -> !adds(bits)).stream().noneMatch(signalled::containsKey)
            && spec.keys(request, WaiterOrder::adds).stream()
                .allMatch(key -> signalled.getOrDefault(key, spec).equals(spec)));
  }

  private static boolean adds(int keyFlagBits) {
    return (keyFlagBits & KeyFlag.RW.bit()) != 0 && !takes(keyFlagBits);
  }

  private static boolean takes(int keyFlagBits) {
    return (keyFlagBits & KeyFlag.DELETE.bit()) != 0;
  }
}
