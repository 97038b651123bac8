/// What primaries and runners share about links: their records, positions and requests (ADR 0181).
///
/// Main types: [LinkRecord], [LinkRequest] and [LinkReport]. It does no I/O.
///
/// Threads: all types are immutable.
@NullMarked
package io.trivet.server.link;

import org.jspecify.annotations.NullMarked;
