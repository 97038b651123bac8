/// Counted B+trees whose pages are checkpoint rows and can leave memory one by one (ADR 0076).
///
/// A [PageSet] holds the [PageTree]s of one collection. Its leaves are on the heap until the
/// keyspace adopts the collection, and in native memory from then on.
///
/// The package knows no data types, keys, WAL or store; rows come and go through interfaces.
///
/// Threads: none of its own. A page set is confined to the holder of its slot's lock.
@NullMarked
package io.trivet.storage.page;

import org.jspecify.annotations.NullMarked;
