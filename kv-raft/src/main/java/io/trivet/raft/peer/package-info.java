/// The peer port of a node: what nodes say to each other, for all groups and protocols.
///
/// `PeerPort` listens, and gives each connection to the protocol that its first bytes name;
/// `PeerLink` connects; both on a `PeerTransport`. `FrameDecoder` splits their input into messages.
/// `PeerGuard` says who is a peer, and `PeerLocations` where each one is now.
@NullMarked
package io.trivet.raft.peer;

import org.jspecify.annotations.NullMarked;
