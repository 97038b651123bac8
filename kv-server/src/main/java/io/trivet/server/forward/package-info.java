/// The node's own port: commands that other members execute go to them, and their replies come back
/// in order.
///
/// A [Forwarder] follows the routes of one client that lead to other members. Requests go into a
/// [Lane], which leads from an event loop to the primary of a shard and is shared by its clients.
/// The other end is a [ForwardPort], which gives the connection to the member's listener as a
/// client that is trusted. Nothing here executes anything, and nothing is executed twice.
///
/// Threads: each lane and forwarder belongs to one event loop.
@NullMarked
package io.trivet.server.forward;

import org.jspecify.annotations.NullMarked;
