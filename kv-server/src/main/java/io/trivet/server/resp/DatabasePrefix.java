package io.trivet.server.resp;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.bytes.Octets;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The argument with which a forwarded request names its database, from peer version 3 on (ADR
/// 0052).
///
/// ```
/// "@" database    the arguments of the request...
/// ```
///
/// The database is a positive decimal number. A request without the prefix runs in database 0, so a
/// forwarding connection keeps no selected database. Only connections to the peer port are read
/// this way.
public final class DatabasePrefix {
  /// Persistent: never change, never reuse.
  static final byte MARK = '@';

  private DatabasePrefix() {}

  /// A request with the prefix of a database, unless that is 0.
  public static Request before(Request request, int database) {
    if (database == 0) {
      return request;
    }
    List<Bytes> words = new ArrayList<>(request.words(0, request.count()));
    words.addFirst(Bytes.utf8("" + (char) MARK + database));
    return Request.of(words);
  }

  /// The database that a request from another node names; 0 if it has no prefix.
  public static long of(Request request) {
    if (request.count() < 2) {
      return 0;
    }
    byte[] heap = request.heap();
    long at = request.place(0);
    int digits = request.length(0) - 1;
    return digits > 0 && Octets.at(heap, at) == MARK && Int64Text.isInt64(heap, at + 1, digits)
        ? Math.max(0, Int64Text.parse(heap, at + 1, digits))
        : 0;
  }
}
