package io.trivet.server.dispatch;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Residence;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What one command has had read from disk so far. It stays in memory until the command has run, so
/// that keys do not push each other out, read after read.
///
/// Threads: one at a time.
final class ColdReads {

  /// A key that was read may be missed once more by chance, but not this often.
  private static final int MOST_RETURNS = 16;

  private final Residence residence;
  private final Set<ColdKey> reads = new HashSet<>();
  private int returns;

  ColdReads(Residence residence) {
    this.residence = residence;
  }

  /// Keys that were missed are about to be read.
  ///
  /// @return false if it is no use: they have been read again and again
  boolean add(ColdMissException miss) {
    List<ColdKey> missed = miss.keys().stream().map(ColdKey::timeless).toList();
    boolean isNew = Collections.disjoint(reads, missed);
    if (isNew && miss.beginsStep()) {
      end();
    }
    for (ColdKey read : missed) {
      if (reads.add(read)) {
        residence.keep(read);
      }
    }
    return isNew || ++returns < MOST_RETURNS;
  }

  /// The command has run, or will not: what was read may leave memory.
  void end() {
    reads.forEach(residence::release);
    reads.clear();
  }
}
