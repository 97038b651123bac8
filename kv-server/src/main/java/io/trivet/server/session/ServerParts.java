package io.trivet.server.session;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.Config;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.script.Scripts;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.ClientDirectory;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ConversionControl;
import io.trivet.server.view.DebugControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.LatencyEvents;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.SaveControl;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServerFacts;
import io.trivet.server.view.SlowCommands;
import io.trivet.server.view.Statistics;
import io.trivet.server.view.StopControl;
import io.trivet.server.view.StorageFacts;
import io.trivet.server.view.TrafficFacts;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.time.Clock;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The parts of a server that commands see, put together.
public record ServerParts(
    Config config,
    Clock clock,
    ServerFacts facts,
    StorageFacts storage,
    TrafficFacts traffic,
    Statistics statistics,
    AccessControl access,
    ClientDirectory clients,
    PauseControl pauses,
    Channels channels,
    Scripts scripts,
    SlowCommands slowCommands,
    LatencyEvents latencies,
    Executor background,
    SaveControl saves,
    BackupControl backups,
    StopControl stops,
    ConversionControl conversions,
    UpgradeGate upgrade,
    GroupAccess group,
    @Nullable ClusterAccess cluster,
    RunningShards runningShards,
    DebugControl debugging,
    @Nullable Tier tier)
    implements ServerAccess {

  /// The same server with other clients.
  static ServerParts withClients(ServerAccess server, ClientDirectory clients) {
    return new ServerParts(
        server.config(),
        server.clock(),
        server.facts(),
        server.storage(),
        server.traffic(),
        server.statistics(),
        server.access(),
        clients,
        server.pauses(),
        server.channels(),
        server.scripts(),
        server.slowCommands(),
        server.latencies(),
        server.background(),
        server.saves(),
        server.backups(),
        server.stops(),
        server.conversions(),
        server.upgrade(),
        server.group(),
        server.cluster(),
        server.runningShards(),
        server.debugging(),
        server.tier());
  }
}
