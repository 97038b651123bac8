/// The sorted store on disk that holds the checkpoint, and what its rows mean.
///
/// It knows the form of entries, and neither who writes it nor when. Main types: [CheckpointStore]
/// (the port), [RocksStore] (RocksDB behind it), [StoreBatch] (changes of rows), [StoreKey] and
/// [EntryRow] (rows), [CheckpointManifest] (what the rows are together), [StoreFile] (checks a file
/// of a copy). Threads: one writes, any read.
@NullMarked
package io.trivet.storage.store;

import org.jspecify.annotations.NullMarked;
