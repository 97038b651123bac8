/// One node, wired together: each part gets what it needs from the configuration, from the other
/// parts and from storage.
///
/// It knows all parts, and nothing of how the process was called. Main types: [Server] (its start
/// and stop) and [ClusterNode] (its part in a cluster). Threads: one starts a node and one stops
/// it; the parts say for themselves.
@NullMarked
package io.trivet.server.node;

import org.jspecify.annotations.NullMarked;
