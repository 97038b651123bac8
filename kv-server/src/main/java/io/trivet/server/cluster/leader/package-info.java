/// Runs the map's leader: it polls the nodes, takes the steps of [io.trivet.raft.map.MapLeader],
/// and answers operators' requests (ADR 0070).
///
/// [io.trivet.server.cluster.leader.ControlPlane] is the entry on every node. The package opens no
/// socket and starts no thread, so a simulation runs it unchanged.
///
/// Threads: the control plane's own, unless a class says otherwise.
@NullMarked
package io.trivet.server.cluster.leader;

import org.jspecify.annotations.NullMarked;
