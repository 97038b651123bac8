package io.trivet.server.route;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys in which one client's blocking pops across shards have found elements. Its next pop
/// probably writes the first of them, and needs no two-phase commit if that shard is home (ADR
/// 0139). A wrong guess costs time and never changes a result, so a key is known by its hash code.
///
/// Threads: the session's event loop. Bounded (I36): at the limit all keys are forgotten.
final class ReadyKeys {
  static final int MAX_KEYS = 16;

  /// Well below the limit of a receipt, which a home on another node needs to survive its failure.
  static final int MAX_REPLY_BYTES = 8 << 10;

  private final Set<Integer> hashes = new HashSet<>();

  /// Once a client has had a large element, its pops keep their local home.
  private boolean hasLargeReplies;

  /// See [Router#popped].
  void popped(Call pop, @Nullable Bytes source, long replyBytes) {
    hasLargeReplies |= replyBytes > MAX_REPLY_BYTES;
    if (hasLargeReplies || hashes.size() >= MAX_KEYS) {
      hashes.clear();
    }
    for (Bytes key : pop.spec().keys(pop.request(), _ -> true)) {
      if (Objects.equals(key, source) && !hasLargeReplies) {
        hashes.add(key.hashCode());
        return;
      }
      hashes.remove(key.hashCode());
    }
  }

  /// The key from which a request will probably pop; null if that is unknown, or it is no such pop.
  @Nullable Bytes expectedSource(CommandSpec spec, Request request) {
    if (!hashes.isEmpty()
        && spec.strategy() instanceof ShardStrategy.FirstReady
        && spec.has(CommandFlag.BLOCKING)) {
      for (Bytes key : spec.keys(request, _ -> true)) {
        if (hashes.contains(key.hashCode())) {
          return key;
        }
      }
    }
    return null;
  }
}
