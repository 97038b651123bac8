package io.trivet.server.member;

import io.netty.channel.EventLoopGroup;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.command.CommandTable;
import io.trivet.server.config.Config;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.net.IoTransport;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.session.ClientMemory;
import io.trivet.server.tls.GroupTls;
import io.trivet.server.view.ConversionControl;
import io.trivet.server.view.StopControl;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the members on one node share.
///
/// @param runtime their threads, randomness and disks
/// @param metrics of the whole process
/// @param ports on which clients come
/// @param loops that execute commands, for all clients
/// @param channels to which clients of all members listen
/// @param clientMemory for the buffers of all their clients
/// @param lastClientId given to a client of any member
/// @param runningShards the primaries that take part in transactions across shards
/// @param shares what a copy has of the machine
/// @param conversions into a cluster, for the member that has a configuration
/// @param stop stops the node
/// @param fail stops it because it cannot go on; neither waits
public record Node(
    Clock clock,
    MemberRuntime runtime,
    CommandTable commands,
    AccessControl access,
    Metrics metrics,
    IoTransport transport,
    ClientPorts ports,
    EventLoopGroup loops,
    Channels channels,
    ClientMemory clientMemory,
    AtomicLong lastClientId,
    RunningShards runningShards,
    @Nullable GroupTls tls,
    Shares shares,
    Function<Config, ConversionControl> conversions,
    UpgradeGate upgrade,
    StopControl stop,
    Consumer<Throwable> fail) {

  public Node {
    clientMemory.borrowFrom(shares.memory()::freeCollectionBytes);
  }

  /// The same for members between whose nodes `newTls` is spoken.
  public Node with(@Nullable GroupTls newTls) {
    return with(newTls, metrics);
  }

  /// The same for a member whose metrics go elsewhere.
  public Node with(Metrics newMetrics) {
    return with(tls, newMetrics);
  }

  private Node with(@Nullable GroupTls newTls, Metrics newMetrics) {
    return new Node(
        clock,
        runtime,
        commands,
        access,
        newMetrics,
        transport,
        ports,
        loops,
        channels,
        clientMemory,
        lastClientId,
        runningShards,
        newTls,
        shares,
        conversions,
        upgrade,
        stop,
        fail);
  }
}
