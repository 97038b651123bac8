/// What transactions report to listeners: keyspace notifications ([KeyEventListener]), and reads
/// and changes for client-side caching ([KeyReader], [ChangeListener]).
///
/// It knows neither who raises events nor who subscribes. Threads: listeners run on the
/// transaction's, under its slot locks.
@NullMarked
package io.trivet.storage.event;

import org.jspecify.annotations.NullMarked;
