package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How a command runs in a transaction across shards (ADR 0095). Every command that can use several
/// keys or the whole keyspace declares one. A call whose keys are all in one shard simply runs
/// there.
public sealed interface ShardStrategy {

  /// The strategies that need no further declaration.
  enum Plain implements ShardStrategy {
    /// Each shard runs the command for its own keys. The [ResponsePolicy] merges the replies.
    SPLIT,
    /// One shard runs the command, with copies of the other shards' keys.
    BORROW,
    /// All shards are reserved whole, and each runs the command.
    WHOLE_SHARDS,
    /// Every shard would give the same reply, so one runs the command.
    ANY_SHARD,
    /// Each command that the script calls follows its own strategy.
    SCRIPT,
    /// The command describes one shard or acts outside the cluster, so it cannot take part.
    UNSUPPORTED
  }

  /// The command runs once per stream, and the entries are joined in the order of the keys.
  ///
  /// @param group names the blocked calls that compete for the same entries; null if a call
  ///   competes with no other
  record EachStream(Function<Call, @Nullable Bytes> group) implements ShardStrategy {}

  /// The command runs on the first of its keys that holds a collection of this type.
  record FirstReady(ValueType type) implements ShardStrategy {}

  /// Other commands check the keys and then make the changes.
  record Compose(Function<Call, Composition> steps) implements ShardStrategy {}

  /// Like [Plain#BORROW], unless the call also reads keys which the elements of its first key lead
  /// to. Other commands read those keys.
  ///
  /// @param hasPatterns whether a call reads such keys
  record BorrowByPatterns(Predicate<Call> hasPatterns, Function<Call, PatternSteps> steps)
      implements ShardStrategy {}

  /// Whether a request may use keys that it does not name, in any shard.
  static boolean usesAllShards(CommandSpec spec, Request request) {
    if (!(spec.strategy() instanceof BorrowByPatterns patterns)) {
      return spec.strategy() == Plain.WHOLE_SHARDS;
    }
    try {
      return patterns.hasPatterns().test(spec.parse(request));
    } catch (CommandError malformed) {
      return false; // the shard of its keys says so
    }
  }
}
