/// The data of a member exactly as of one sequence, in a folder of its own, to be read at leisure.
///
/// A checkpoint is fuzzy and goes on changing. A snapshot is what a standby has that took an image,
/// applied the log up to a sequence, made a checkpoint and stopped (ADR-0030): all of it lies in
/// the store, and the folder is that of a single node. The package knows neither sockets nor the
/// formats in which data leaves.
///
/// Main types: [SnapshotMaker] (makes one), [SnapshotBuilder] (makes one of keys from elsewhere),
/// [Snapshot] (reads it), [SnapshotKey] and [StoredValue] (what a walk shows), [ContentDigest]
/// (compares), [RunningClone] (keeps following, for a split). Each is for one thread, which is no
/// event loop.
@NullMarked
package io.trivet.storage.snapshot;

import org.jspecify.annotations.NullMarked;
