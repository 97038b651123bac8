package io.trivet.server.session;

import io.trivet.server.view.ConnectionType;

/// The connection of a client on this machine that has no socket.
public interface LocalLink extends ClientLink {
  @Override
  default ConnectionType type() {
    return ConnectionType.TCP;
  }

  @Override
  default String host() {
    return "127.0.0.1";
  }

  @Override
  default String localAddress() {
    return "127.0.0.1:6379";
  }

  @Override
  default boolean isLocal() {
    return true;
  }

  @Override
  default int descriptor() {
    return -1;
  }

  @Override
  default int inputBytes() {
    return 0;
  }

  @Override
  default int inputRoomBytes() {
    return 0;
  }
}
