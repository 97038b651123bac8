/// Turns the WALs of a source's shards into one sequence of whole changes (ADR 0181).
///
/// Main type: [ChangeReader]. It knows no target, and reaches shards only through a
/// [io.trivet.server.link.MirrorConnection].
///
/// Threads: one.
@NullMarked
package io.trivet.server.link.reader;

import org.jspecify.annotations.NullMarked;
