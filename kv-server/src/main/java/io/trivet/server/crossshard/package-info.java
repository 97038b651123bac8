/// Requests across shards: the commit protocol, its transport, and the execution of commands on the
/// participating shards (ADR 0089).
///
/// This package only groups its subpackages. Each states its own dependencies and threads.
@NullMarked
package io.trivet.server.crossshard;

import org.jspecify.annotations.NullMarked;
