package io.trivet.server.view;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.Config;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.script.Scripts;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.time.Clock;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What commands may see of the server.
public interface ServerAccess {
  /// The options.
  Config config();

  /// The time.
  Clock clock();

  /// What the node knows of itself.
  ServerFacts facts();

  /// Numbers about the data.
  StorageFacts storage();

  /// Numbers about connections and commands.
  TrafficFacts traffic();

  /// What is counted of commands and errors.
  Statistics statistics();

  /// Who may come in, and do what.
  AccessControl access();

  /// Who is connected.
  ClientDirectory clients();

  /// Holds commands back.
  PauseControl pauses();

  /// Who listens to what.
  Channels channels();

  /// Scripts and functions.
  Scripts scripts();

  /// The commands that took long.
  SlowCommands slowCommands();

  /// The events that took long.
  LatencyEvents latencies();

  /// Runs work that may wait for the disk.
  Executor background();

  /// Checkpoints and syncs.
  SaveControl saves();

  /// Copies for backups, and the archive of the log.
  BackupControl backups();

  /// The end of the server.
  StopControl stops();

  /// The conversion into a cluster.
  ConversionControl conversions();

  /// The finalization of an upgrade.
  UpgradeGate upgrade();

  /// The replication group.
  GroupAccess group();

  /// The cluster; null for a node without one.
  @Nullable ClusterAccess cluster();

  /// The commit protocols of the primaries on this node. Without a cluster, there is only shard 0.
  RunningShards runningShards();

  /// Null without `tier-to`.
  @Nullable Tier tier();

  /// Switches for tests.
  DebugControl debugging();
}
