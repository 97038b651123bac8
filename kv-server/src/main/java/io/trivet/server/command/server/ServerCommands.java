package io.trivet.server.command.server;

import io.trivet.server.command.CommandSpec;
import java.util.List;

/// The commands about the server, in the order of the documentation.
public final class ServerCommands {

  private ServerCommands() {}

  /// All of them.
  public static List<CommandSpec> all() {
    return List.of(
        Acl.SPEC,
        Backup.SPEC,
        ReadMode.ASKING,
        Save.BGREWRITEAOF,
        Save.BGSAVE,
        Cluster.SPEC,
        ClusterScan.SPEC,
        Command.SPEC,
        CommandLogGet.SPEC,
        ConfigGet.SPEC,
        Debug.SPEC,
        Failover.SPEC,
        Info.SPEC,
        Save.LASTSAVE,
        Latency.SPEC,
        Lolwut.SPEC,
        Memory.SPEC,
        Mirror.SPEC,
        MetricsText.SPEC,
        Module.SPEC,
        Monitor.SPEC,
        ReadMode.READONLY,
        ReadMode.READWRITE,
        Sync.REPLCONF,
        Role.REPLICAOF,
        Role.ROLE,
        Save.SAVE,
        Shutdown.SPEC,
        Role.SLAVEOF,
        SlowLogGet.SPEC,
        Sync.SYNC,
        TierCommand.SPEC,
        Time.SPEC,
        Cluster.TRIMSLOTS,
        Upgrade.SPEC,
        Verify.SPEC,
        Wait.WAIT,
        Wait.WAITAOF);
  }
}
