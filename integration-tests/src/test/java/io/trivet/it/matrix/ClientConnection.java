package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A connection with one [Client] setting, which collects the invalidations that it receives.
final class ClientConnection implements AutoCloseable {
  /// Creates the user of [Client#RESTRICTED_ACL], who may write only the keys of cases.
  static final List<String> CREATE_USER =
      List.of(
          "ACL", "SETUSER", "app", "on", ">secret", "+@all", "%R~*", "~" + KeyNames.PREFIX + "*");

  private static final int LIGHT_REPLY_TIMEOUT_MS = 30_000;

  private final Wire wire;
  private final Set<String> invalidated = new HashSet<>();
  private boolean isFlushed;

  /// Takes ownership of the wire.
  ClientConnection(Wire wire, Scenario scenario) throws IOException {
    this.wire = wire;
    if (!scenario.data().isHeavy() && scenario.event() == Event.NONE) {
      wire.patienceMs(LIGHT_REPLY_TIMEOUT_MS);
    }
    List<String> setup =
        switch (scenario.client()) {
          case DEFAULT -> List.of("PING");
          case RESP3 -> List.of("HELLO 3");
          case TRACKING -> List.of("HELLO 3", "CLIENT TRACKING ON");
          case NO_TOUCH -> List.of("CLIENT NO-TOUCH ON");
          case RESTRICTED_ACL -> List.of("AUTH app secret");
          case OTHER_DATABASE -> List.of("SELECT " + scenario.database());
        };
    for (String line : setup) {
      Replies.require(wire, line.split(" ", -1));
    }
  }

  WireReply call(List<String> request) throws IOException {
    send(request);
    return read();
  }

  void send(List<String> request) throws IOException {
    wire.send(request);
  }

  /// The next reply that is no push.
  WireReply read() throws IOException {
    WireReply reply = wire.read();
    while (reply.type() == '>') {
      WireReply keys = reply.children().getLast();
      isFlushed |= keys.isNil();
      keys.children().forEach(key -> invalidated.add(key.text()));
      reply = wire.read();
    }
    return reply;
  }

  /// Whether the server has told the client to drop all these keys from its cache.
  boolean hasDropped(Collection<String> keys) throws IOException {
    call(List.of("PING"));
    return isFlushed || invalidated.containsAll(keys);
  }

  /// Whether the server has told the client to drop its whole cache.
  boolean isFlushed() {
    return isFlushed;
  }

  @Override
  public void close() throws IOException {
    wire.close();
  }
}
