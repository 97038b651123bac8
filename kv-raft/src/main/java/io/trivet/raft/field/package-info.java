/// Reads and writes the fields of binary peer messages and records, with bounds checks.
///
/// It uses Netty's buffers, but no channels and no other package of the project. Threads: none of
/// its own.
@NullMarked
package io.trivet.raft.field;

import org.jspecify.annotations.NullMarked;
