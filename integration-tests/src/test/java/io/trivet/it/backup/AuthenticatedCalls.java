package io.trivet.it.backup;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import java.io.IOException;

/// Requests to nodes that require [#PASSWORD], each on a new connection.
final class AuthenticatedCalls {
  static final String PASSWORD = "secret";

  private AuthenticatedCalls() {}

  /// Repeats a request until it gets the expected reply.
  static void awaitReply(int port, String reply, String... request) {
    Patience.until(() -> "the reply " + reply, () -> call(port, request).equals(reply));
  }

  static String call(int port, String... request) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      wire.call("AUTH", PASSWORD);
      return wire.call(request).text();
    }
  }
}
