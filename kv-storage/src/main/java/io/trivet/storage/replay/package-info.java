/// The log applied to the keyspace: at a start, on a standby, and again behind a cut.
///
/// It knows log, store and keyspace, and neither where frames come from nor when checkpoints are
/// made. Main types: [EffectApplier] (one frame), [Recovery] (the start), [Standby] and
/// [StandbyApplier] (following), [Truncation] (taking back). Threads: one applies.
@NullMarked
package io.trivet.storage.replay;

import org.jspecify.annotations.NullMarked;
