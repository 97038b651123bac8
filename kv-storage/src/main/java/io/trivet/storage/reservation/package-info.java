/// Locks on keys that outlast a slot lock, for transactions across shards (ADR 0088).
///
/// [Reservations] grants [Claims] first come, first served. Transactions ask it at their first look
/// at a key, and abort with [ReservedException]. It knows neither the tables nor transactions, and
/// does no input or output. Threads: any.
@NullMarked
package io.trivet.storage.reservation;

import org.jspecify.annotations.NullMarked;
