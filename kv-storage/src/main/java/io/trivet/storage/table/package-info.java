/// Records in native memory ([RecordDescriptor]), the hash tables that hold them ([SlotTable]), the
/// generations of databases ([Space], [Databases]) and the slot locks ([SlotLocks]).
///
/// It knows neither transactions nor the WAL, and checks nothing: a change made here is not logged.
/// `LayeringTest` therefore lists the packages that may use it. Threads: a table and its records
/// are guarded by their slot's lock.
@NullMarked
package io.trivet.storage.table;

import org.jspecify.annotations.NullMarked;
