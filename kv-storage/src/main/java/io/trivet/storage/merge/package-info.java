/// Combines values of any size in bounded memory, by an external merge sort (ADR 0115).
///
/// It knows neither the keyspace nor commands.
///
/// Threads: one at a time, and never an event loop, because it uses temporary files.
@NullMarked
package io.trivet.storage.merge;

import org.jspecify.annotations.NullMarked;
