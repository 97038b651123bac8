/// The data types and their encodings.
///
/// A value is a string (kept by the keyspace itself) or a [CollectionValue]. Small collections are
/// *packed*: one byte array that the keyspace keeps in the entry's record. Larger ones are
/// *expanded*: trees of pages ([PagedForm]) or the blocks of a stream, which remember which of
/// their rows changed, so that a checkpoint rewrites only those.
///
/// The package knows no keys, no time, no log and no protocol. Randomness comes in as a parameter.
///
/// Threads: none of its own. A value is confined to whoever holds the lock of its slot; [Bytes] is
/// immutable and may be shared.
@NullMarked
package io.trivet.storage.value;

import org.jspecify.annotations.NullMarked;
