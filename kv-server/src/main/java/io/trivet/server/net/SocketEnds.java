package io.trivet.server.net;

import io.netty.channel.Channel;
import io.trivet.server.view.ConnectionType;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// The two ends of a client's connection, named as Redis names them.
sealed interface SocketEnds {
  /// What is between them.
  ConnectionType type();

  /// The client's, with its port.
  String address();

  /// The client's, without the port.
  String host();

  /// The server's, with its port.
  String localAddress();

  /// Whether both are on this machine.
  boolean isLocal();

  /// Those of TCP, with or without TLS.
  record Network(ConnectionType type, InetSocketAddress remote, InetSocketAddress local)
      implements SocketEnds {
    Network(ConnectionType type, Channel channel) {
      this(
          type,
          (InetSocketAddress) channel.remoteAddress(),
          (InetSocketAddress) channel.localAddress());
    }

    @Override
    public String address() {
      return AddressText.of(remote);
    }

    @Override
    public String host() {
      return AddressText.host(remote);
    }

    @Override
    public String localAddress() {
      return AddressText.of(local);
    }

    @Override
    public boolean isLocal() {
      return remote.getAddress().isLoopbackAddress();
    }
  }

  /// Those of a Unix socket, whose path stands for both.
  record Unix(Path path) implements SocketEnds {
    @Override
    public ConnectionType type() {
      return ConnectionType.UNIX;
    }

    @Override
    public String address() {
      return path + ":0";
    }

    @Override
    public String host() {
      return path.toString();
    }

    @Override
    public String localAddress() {
      return address();
    }

    @Override
    public boolean isLocal() {
      return true;
    }
  }
}
