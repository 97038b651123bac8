package io.trivet.server.dispatch;

import io.trivet.server.execute.Client;
import io.trivet.server.execute.MemoryRoom;
import io.trivet.server.resp.KeysAhead;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Guesses which keys a pipeline will miss next, so that they are read with the one that it waits
/// for. Else each of its requests would go to the reader and back by itself.
///
/// Threads: the event loop's.
final class ReadAhead {

  private static final int MOST_REQUESTS = 64;

  private final MemoryRoom room;
  private final Residence residence;
  private final KeysAhead keysAhead = new KeysAhead(this::note, (_, _) -> {});
  private final Set<ColdKey> guesses = new LinkedHashSet<>();
  private int database;

  ReadAhead(MemoryRoom room, Residence residence) {
    this.room = room;
    this.residence = residence;
  }

  /// The cold keys of the requests behind the one that a client gives now.
  List<ColdKey> guess(Client client) {
    database = client.session().databaseIndex();
    guesses.clear();
    client.showRequestsBehind(keysAhead, MOST_REQUESTS);
    return guesses.isEmpty() || !room.isFor(0, false) ? List.of() : List.copyOf(guesses);
  }

  private void note(long key, int length) {
    ColdKey guess = residence.guess(database, key, length);
    if (guess != null) {
      guesses.add(guess);
    }
  }
}
