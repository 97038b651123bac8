package io.trivet.server.tracking;

/// Who gets notices: a client's session.
///
/// Threads: any.
public interface Recipient {

  /// The number of the client.
  long id();

  /// Takes a notice, which may be seen once `sequence` is committed. Never waits.
  void post(Notice notice, long sequence);

  /// Closes the client, which has missed something.
  void lose();
}
