/// `kv cluster`: makes a cluster of nodes that wait for one, runs a small one on this machine, and
/// looks at any.
///
/// It plans a first map, and nothing later: what the cluster does is its own business. Main types:
/// [Cluster], the subcommands; [Founding], the way from nodes to a cluster; [LocalCluster], the
/// folder of a cluster of this machine; [ClusterSurvey], what all nodes say.
///
/// Threads: the main one, and short ones that ask several nodes at once.
@NullMarked
package io.trivet.cli.cluster;

import org.jspecify.annotations.NullMarked;
