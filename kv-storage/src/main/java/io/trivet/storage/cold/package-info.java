/// Keys that are only on disk: how they leave memory, and how they come back.
///
/// It knows the store and the keyspace, and not who asks. Main types: [Residence] (installs and
/// evicts entries), [ColdReader] (for clients, in the background), [BulkLoad] (for a replay, many
/// side by side), [ReadRoom] (memory for what comes). Threads: those of a [ReadPool], or the
/// caller's.
@NullMarked
package io.trivet.storage.cold;

import org.jspecify.annotations.NullMarked;
