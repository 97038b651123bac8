package io.trivet.server.cluster.host;

import io.trivet.raft.Incarnation;

/// The clone in the directory of a split's child, as a restart finds it.
///
/// @param incarnation under which a split names it
/// @param parentEpoch in which it was made
public record StoredClone(Incarnation incarnation, int parentEpoch) {}
