/// Transactions, which are the only way to change what a key holds.
///
/// [KeyspaceTxn] finds each key as an [Entry]. It and the editors of the collections record each
/// effect in the method that makes the change. [OwnedTxn] adds the life cycle: its commit appends
/// one frame to the WAL and stamps the changed entries with its sequence. Replay changes entries
/// through [EffectEditor] and [StringPutApplier], which log nothing.
///
/// It knows neither commands nor the store, and does no input or output. Threads: every thread has
/// its own transaction.
@NullMarked
package io.trivet.storage.txn;

import org.jspecify.annotations.NullMarked;
