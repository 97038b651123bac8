/// What all layers agree on about a key: its [Slot], its [KeyHash] and the [RecordKind] of its
/// value. [StoredKeys] and [DatabaseMap] describe what a checkpoint holds.
///
/// It holds no keys, and knows neither the tables in memory nor the store. Threads: any; nothing
/// here has state.
@NullMarked
package io.trivet.storage.key;

import org.jspecify.annotations.NullMarked;
