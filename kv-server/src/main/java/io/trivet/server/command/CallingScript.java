package io.trivet.server.command;

/// The run of a script, as the few commands see it that answer a script otherwise than a client.
public interface CallingScript {
  /// The time, which stands still for it: microseconds since 1970 when it first asked.
  long wallUs();
}
