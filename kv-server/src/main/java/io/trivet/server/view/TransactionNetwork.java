package io.trivet.server.view;

import io.netty.channel.EventLoop;
import io.trivet.server.transaction.ShardTransactions;
import io.trivet.server.transaction.Transport;
import org.jspecify.annotations.Nullable;

/// Connects the primaries on this node to those of all other shards, for transactions across shards
/// (ADR 0096).
///
/// Threads: any.
public interface TransactionNetwork {

  /// The transport of a primary for one epoch.
  ///
  /// @param loop the shard's thread, on which its connections are read and written
  Endpoint open(int shard, int epoch, EventLoop loop);

  /// The primary of a shard on this node; null if none runs the commit protocol.
  @Nullable Home home(int shard);

  /// A primary's connections. Threads: the shard's.
  interface Endpoint extends Transport {
    /// From now on other shards reach this one, and it is the shard's [Home].
    void serve(ShardTransactions transactions);

    /// Closes all connections. Nothing is delivered afterwards.
    void close();
  }

  /// A primary that can coordinate requests.
  ///
  /// @param loop the only thread that may use `transactions`
  record Home(int epoch, EventLoop loop, ShardTransactions transactions) {}
}
