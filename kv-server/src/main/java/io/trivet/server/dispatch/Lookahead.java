package io.trivet.server.dispatch;

import io.trivet.server.command.KeyPositions;
import io.trivet.server.resp.KeysAhead;
import io.trivet.server.resp.Request;
import io.trivet.storage.keyspace.Prefetcher;

/// Has keys prefetched wherever several are known before the first is used.
///
/// Threads: the event loop's, while it holds no slot.
final class Lookahead {

  /// More would push the first ones out of the cache again.
  private static final int MOST_KEYS_OF_REQUEST = 512;

  private final Prefetcher prefetcher;
  private final KeysAhead.Visitor toPrefetch;
  private final KeysAhead keysAhead = new KeysAhead();

  Lookahead(Prefetcher prefetcher) {
    this.prefetcher = prefetcher;
    this.toPrefetch = prefetcher::add;
  }

  /// Those of the first requests in `length` bytes at `address`; returns of how many.
  int requests(long address, int length, int database) {
    int requests = keysAhead.show(address, length, Prefetcher.MOST_KEYS, toPrefetch);
    prefetcher.fetch(database);
    return requests;
  }

  /// Those of one request.
  void keys(Request request, KeyPositions positions, int database) {
    int count = request.heap() == null ? Math.min(positions.count(), MOST_KEYS_OF_REQUEST) : 0;
    for (int from = 0; from < count; from += Prefetcher.MOST_KEYS) {
      for (int i = from; i < Math.min(count, from + Prefetcher.MOST_KEYS); i++) {
        int word = positions.word(i);
        prefetcher.add(request.place(word), request.length(word));
      }
      prefetcher.fetch(database);
    }
  }
}
