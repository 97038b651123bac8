/// Checkpoints: what has changed in the keyspace, written to the store in the background.
///
/// It knows what is committed, and not who decides that; it never reads for others. Main types:
/// [CheckpointSource] (reads the changes from memory), [Checkpointer] (makes them, step by step),
/// [CheckpointThread] (makes the steps), [StableSequence] (what may be written). Threads: the
/// checkpoint's, the only one that writes to the store.
@NullMarked
package io.trivet.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
