/// The cluster's map, which says what layout the cluster should have, and the planning of changes.
///
/// Pure, as `raft.group` is: no clock, no I/O, no thread. Who is primary, and which members a shard
/// really has, is each group's own decision.
///
/// - The map: [ClusterMap], its draft [MapEdit], its text [MapText], the quorum [MapQuorum] and its
///   decision [MapMachine].
/// - A new cluster: [FirstMap] and [Placement].
/// - Changes: [Planner] answers operators, and [MapLeader] runs their operations and all repairs,
///   both from [Observations].
/// - After a lost quorum: [ShardRebuild] corrects a shard by the map, and [LostSplits] the map by
///   the shards.
///
/// Threads: public types are immutable, except for [MapEdit] and the quorum.
@NullMarked
package io.trivet.raft.map;

import org.jspecify.annotations.NullMarked;
