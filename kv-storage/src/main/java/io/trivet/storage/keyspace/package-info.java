/// The keys of a shard: [Keyspace] owns the tables and locks of all slots, with the settings and
/// counters that their users share.
///
/// It knows neither transactions, eviction, checkpoints nor replay, and does no input or output:
/// what is not in memory is reported as a [ColdMissException]. It only keeps [PinnedRows] for those
/// who read. Threads: any; tables are used under their slot's lock.
@NullMarked
package io.trivet.storage.keyspace;

import org.jspecify.annotations.NullMarked;
