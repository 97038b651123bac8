package io.trivet.server.config;

/// Which copy answers the reads of a node port's clients, the value of `read-from`.
public enum ReadFrom implements Worded {
  PRIMARY,

  /// A standby in the node's zone, if it can.
  NEAREST
}
