package io.trivet.server.view;

/// What carries the bytes of a client.
public enum ConnectionType {
  TCP,
  TLS,
  UNIX
}
