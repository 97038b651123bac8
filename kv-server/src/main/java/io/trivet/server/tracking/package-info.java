/// Client-side caching: who has read which key, and telling them when it changes.
///
/// Knows keys and bytes, nothing of commands or connections. Main types: [TrackingTable], one for
/// each member; [Tracker], what one client has asked for; [Notice], what a [Recipient] is sent.
/// Threads: transactions of any thread note and invalidate, under the slot locks of the keys.
@NullMarked
package io.trivet.server.tracking;

import org.jspecify.annotations.NullMarked;
