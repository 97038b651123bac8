/// Keeps the members of a cluster node as the map and the committed rosters want them.
///
/// [io.trivet.server.cluster.host.MemberDiff] and [io.trivet.server.cluster.host.CloneRule] decide,
/// and [io.trivet.server.cluster.host.MemberHost] acts through two ports: the members' directories
/// and their execution. The package opens no socket and starts no thread, so a simulation runs it
/// unchanged.
///
/// Threads: the host's own, unless a class says otherwise.
@NullMarked
package io.trivet.server.cluster.host;

import org.jspecify.annotations.NullMarked;
