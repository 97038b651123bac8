package io.trivet.server.route;

import io.trivet.server.session.LocalMember;
import io.trivet.server.view.ClusterAccess;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The members that run on this node, as the node port's clients on one event loop see them.
///
/// Threads: one event loop. A member therefore never leaves between routing and execution.
public final class LocalShards {
  private final LocalMember own;
  private @Nullable LocalMember[] byShard = {};
  private int homeShard = ClusterAccess.NO_SHARD;

  /// @param own the member that owns the port, and never leaves
  public LocalShards(LocalMember own) {
    this.own = own;
    add(own);
  }

  /// A member has started.
  public void add(LocalMember member) {
    if (member.shard() >= byShard.length) {
      byShard = Arrays.copyOf(byShard, member.shard() + 1);
    }
    byShard[member.shard()] = member;
  }

  /// The member of a shard is about to stop.
  public void remove(int shard) {
    if (shard < byShard.length) {
      byShard[shard] = null;
    }
  }

  /// Names the shard whose member executes commands without keys, whenever that member runs.
  public void prefer(int shard) {
    homeShard = shard;
  }

  /// The running member of a shard, in whatever role; null if there is none.
  public @Nullable LocalMember of(int shard) {
    return shard < byShard.length ? byShard[shard] : null;
  }

  /// The member that executes commands without keys, such as INFO.
  public LocalMember home() {
    LocalMember preferred = of(homeShard);
    return preferred == null ? own : preferred;
  }

  /// The member that owns the port.
  public LocalMember own() {
    return own;
  }
}
