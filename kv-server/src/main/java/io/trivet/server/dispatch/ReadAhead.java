package io.trivet.server.dispatch;

import io.trivet.server.resp.KeysAhead;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Residence;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Has the keys of a pipeline read from disk together. Else each of its requests would wait for a
/// read of its own, one after the other.
///
/// Nobody waits for such a read, nor hears of its failure: a request that still misses its key has
/// it read as ever. A client has one begun only beside a read for which it waits (I36).
///
/// Threads: the event loop's.
final class ReadAhead {

  /// What the reader takes in one go.
  private static final int MOST_REQUESTS = 64;

  private final Shared shared;
  private final Residence residence;
  private final KeysAhead keysAhead = new KeysAhead(this::note, (_, _) -> {});
  private final Set<ColdKey> guesses = new LinkedHashSet<>();
  private int database;

  ReadAhead(Shared shared, Residence residence) {
    this.shared = shared;
    this.residence = residence;
  }

  /// Begins to read the keys of the first requests in `length` bytes at `address`.
  ///
  /// @return of how many requests
  int begin(int databaseIndex, long address, int length) {
    if (!shared.memoryRoom().isFor(0, false)) {
      return 0;
    }
    database = databaseIndex;
    int requests = keysAhead.show(address, length, MOST_REQUESTS);
    if (!guesses.isEmpty()) {
      shared.coldLoader().load(List.copyOf(guesses), _ -> {});
      guesses.clear();
    }
    return requests;
  }

  private void note(long key, int length) {
    ColdKey guess = residence.guess(database, key, length);
    if (guess != null) {
      guesses.add(guess);
    }
  }
}
