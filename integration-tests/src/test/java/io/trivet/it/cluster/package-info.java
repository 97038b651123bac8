/// A cluster of this machine as its user sees it: made, killed in part, stopped and started by the
/// `kv` command, or in containers, and used by clients of Redis Cluster.
///
/// Main types: [LocalClusterTest]; [ComposeIT]; [ClientLibrariesIT]; [ClusterLoad], clients that
/// write and know what was acknowledged; [ClientProcess], a client in another language. Threads:
/// the test's, and one for each that writes or reads.
@NullMarked
package io.trivet.it.cluster;

import org.jspecify.annotations.NullMarked;
