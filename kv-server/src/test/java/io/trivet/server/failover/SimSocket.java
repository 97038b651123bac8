package io.trivet.server.failover;

/// Where the bytes of a [SimChannel] go: to another machine, or to a client.
interface SimSocket {
  void send(byte[] bytes);

  /// Tells the other end, behind what was sent.
  void close();

  /// How fast it sends; 0 for no limit.
  int bytesPerSecond();
}
