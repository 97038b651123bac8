package io.trivet.server.route;

import io.trivet.raft.NodeId;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.LocalMember;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What happens to one request, as the [Router] decides it. Nothing has been executed yet (I27).
///
/// Threads: any; immutable.
public sealed interface Route {
  /// A member on this node executes the request, on the client's event loop.
  ///
  /// @param shard of that member; 0 without a cluster, and for the node port's own member
  record Local(int shard) implements Route {
    private static final Local[] CACHED =
        IntStream.range(0, 1 << 10).mapToObj(Local::new).toArray(Local[]::new);

    /// The route to a member, which for the first thousand shards allocates nothing.
    static Local of(LocalMember member) {
      int shard = member.shard();
      return shard < CACHED.length ? CACHED[shard] : new Local(shard);
    }
  }

  /// The primary of one shard executes the request for a client of the node port.
  ///
  /// @param facts by which the shard was chosen
  record Forward(Forward.Kind kind, ClusterFacts facts, ShardFacts shard) implements Route {
    /// What is sent.
    public enum Kind {
      /// A command that may share a connection with those of other clients.
      COMMAND,
      /// A command that may wait, and so needs a connection of its own.
      BLOCKING,
      /// WATCH, which the primary records for the connection.
      WATCH,
      /// The queue of an EXEC.
      TRANSACTION
    }
  }

  /// A standby in this node's zone answers a read if its lease permits that (ADR 0183).
  ///
  /// @param local the route to that standby if it is on this node; else null
  record Nearby(NodeId standby, @Nullable Local local, Forward otherwise) implements Route {}

  /// Several primaries execute parts of the request, and their replies are merged.
  ///
  /// @param facts by which the request is partitioned
  /// @param shards that may get a part
  record Scatter(Scatter.Kind kind, ClusterFacts facts, List<ShardFacts> shards) implements Route {
    /// How the request is partitioned.
    public enum Kind {
      /// Each shard gets its own keys.
      KEYS,
      /// Each shard gets the whole request.
      ALL,
      /// WAIT and WAITAOF: the shards count their copies.
      COPIES,
      /// WATCH: each shard tells the versions of its keys, which the client's session keeps.
      VERSIONS
    }
  }

  /// The primary of one shard, the request's home, runs it as a transaction across shards (ADR
  /// 0096). The client's later requests wait for its reply.
  ///
  /// @param local the route to that primary if it is on this node; else null
  record Coordinate(ShardFacts home, @Nullable Local local) implements Route {}

  /// The client is told where to send the request.
  record Redirect(CommandError error) implements Route {}

  /// The request is routed again later.
  sealed interface Wait extends Route {
    /// The only instance of [Earlier].
    Wait EARLIER = new Earlier();

    /// The only instance of [Commit].
    Wait COMMIT = new Commit();

    /// Until the client's forwarded requests are answered, because it could overtake them.
    record Earlier() implements Wait {}

    /// Until the client's requests to another local member are committed.
    record Commit() implements Wait {}

    /// Until its shard has a primary, or has been without one for [Router#WAIT_MS].
    ///
    /// @param seen what was known when it had none
    /// @param sinceNs when the shard was last served, on the monotonic clock
    record Primary(ClusterFacts seen, long sinceNs) implements Wait {}

    /// Until this member of a standalone group has a role again, for `leftMs` at most.
    record Role(long leftMs) implements Wait {}
  }

  /// The request is answered without being executed anywhere.
  sealed interface Refuse extends Route {
    /// A member rejects it. That counts in its statistics, and aborts an open transaction.
    record Rejected(CommandError error) implements Refuse {}

    /// The node port finds no shard that could execute it. An EXEC discards its transaction.
    record Unroutable(Reply reply) implements Refuse {
      Unroutable(ErrorText error, Object... values) {
        this(new CommandError(error, values).reply());
      }
    }
  }
}
