/// The adapter to SOFAJRaft: the only package that imports it.
///
/// It never learns what a configuration or a map means: it carries one through a Raft group of its
/// own small storage and its own RPC, and hands decisions to the pure state machines of `raft`.
/// Nothing of the library's defaults is used that listens, reads a file or decides how long a vote
/// is kept.
///
/// Main types: `RaftQuorum` is this node's part of any quorum, and its `Decider` says what that
/// decides about; `JRaftConfigQuorum` is the quorum of a group, `JRaftMapQuorum` that of the
/// cluster's map; `RaftDirectory` is what one member keeps on disk (`RaftLogFile`, `SealedFile`);
/// `Reconciler` changes the membership; `RaftPort` and `NettyRpcClient` speak on the peer port.
///
/// Threads: the library's own, one event loop of the peer port, and the threads named in
/// `PeerTransport`. No callback of this package blocks the loop or the library's apply thread.
@NullMarked
package io.trivet.raft.jraft;

import org.jspecify.annotations.NullMarked;
