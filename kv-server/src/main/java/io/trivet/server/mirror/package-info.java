/// A primary's side of its links: it serves its WAL to runners, and stores and applies their
/// batches (ADR 0181).
///
/// Main type: [ShardLinks]. It knows no other shard and no other site.
///
/// Threads: the shard's event loop; reads of the disk run on workers.
@NullMarked
package io.trivet.server.mirror;

import org.jspecify.annotations.NullMarked;
