package io.trivet.it.cluster;

/// How a client library uses a cluster. The programs of [ClientProcess] know these names.
enum ClientMode {
  /// In cluster mode, with all commands to primaries.
  CLUSTER,
  /// In cluster mode, with all or some reads from standbys.
  STANDBY_READS,
  /// As a client of one server, on a node's own port.
  ONE_SERVER
}
