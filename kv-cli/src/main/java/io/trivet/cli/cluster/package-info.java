/// `kv cluster`: makes a cluster of nodes that wait for one, runs a small one on this machine, and
/// looks at any.
///
/// It plans a first map. Later changes are planned and carried out by the cluster. Main types:
/// [Cluster], the subcommands; [Founding], the way from nodes to a cluster; [ChangeRun], the steps
/// of every change; [LocalCluster], the folder of a cluster of this machine; [ClusterSurvey], what
/// all nodes say.
///
/// Threads: the main one, and short ones that ask several nodes at once.
@NullMarked
package io.trivet.cli.cluster;

import org.jspecify.annotations.NullMarked;
