package io.trivet.cli.cluster;

import picocli.CommandLine.Command;

/// `kv cluster`: makes, starts, shows, changes and stops a cluster.
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "Creates, inspects and operates a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterStart.class,
      ClusterStatus.class,
      ClusterStop.class,
      ClusterCreate.class,
      ClusterAddNode.class,
      ClusterRebalance.class,
      ClusterRemoveNode.class,
      ClusterReplaceNode.class,
      ClusterReshard.class,
      ClusterSetCopies.class,
      ClusterWait.class,
      ClusterCancel.class,
      ClusterFailover.class,
      ClusterCall.class,
      ClusterColocate.class,
      ClusterRecover.class,
      ClusterRestore.class,
      ClusterTransactions.class,
      ClusterUpgradeCheck.class
    })
public final class Cluster {}
