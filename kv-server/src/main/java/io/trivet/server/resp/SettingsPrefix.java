package io.trivet.server.resp;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.bytes.Octets;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The argument with which a forwarded request names its database (ADR 0052, from peer version 3
/// on) and its flags (ADR 0111, from version 4 on).
///
/// ```
/// "@" settings    the arguments of the request...
/// ```
///
/// The settings are a positive decimal number: the database plus the flags. A request without the
/// prefix runs in database 0 without flags, so a forwarding connection keeps no settings. An
/// unknown flag counts as part of the database, and so is refused. Only the peer port reads the
/// prefix.
public final class SettingsPrefix {
  /// Persistent: never change, never reuse.
  static final byte MARK = '@';

  /// CLIENT NO-TOUCH is on. Persistent: never change, never reuse.
  public static final int NO_TOUCH = 1 << 20;

  /// The request gets a receipt although it only reads. Persistent: never change, never reuse.
  public static final int READ_RECEIPT = 1 << 21;

  /// The first round of a validated read (ADR 0163). The reply is an array of the keys' versions
  /// and the result, or nil if the read needs a transaction. Persistent: never change, never reuse.
  public static final int WITH_VERSIONS = 1 << 22;

  /// Its second round, whose array has no result. Persistent: never change, never reuse.
  public static final int ONLY_VERSIONS = 1 << 23;

  /// A standby is to answer under its read lease, or else with nil (ADR 0183). Outside those
  /// rounds, the reply is an array of only the result. Persistent: never change, never reuse.
  public static final int AT_STANDBY = 1 << 24;

  /// The flags of the reads that may be declined.
  public static final int READ_ROUNDS = WITH_VERSIONS | ONLY_VERSIONS | AT_STANDBY;

  private SettingsPrefix() {}

  /// A request with the prefix, unless the settings are 0.
  public static Request before(Request request, int settings) {
    if (settings == 0) {
      return request;
    }
    List<Bytes> words = new ArrayList<>(request.words(0, request.count()));
    words.addFirst(Bytes.utf8("" + (char) MARK + settings));
    return Request.of(words);
  }

  /// The database among settings.
  public static long database(long settings) {
    return settings & ~(NO_TOUCH | READ_RECEIPT | READ_ROUNDS);
  }

  /// The settings that a request from another node names; 0 if it has no prefix.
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
