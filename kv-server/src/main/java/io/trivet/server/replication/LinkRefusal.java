package io.trivet.server.replication;

/// Why a node opens no session. The number is on the wire: never change, never reuse.
public enum LinkRefusal {
  /// It is not the primary, or not any more.
  NOT_PRIMARY(1),
  /// It is primary in another epoch than the standby means.
  OTHER_EPOCH(2),
  /// It does not know this peer version, or the group has gone on to a higher one.
  OTHER_VERSION(3),
  /// It has no member of that group now.
  OTHER_GROUP(4),
  /// The group has no such data node.
  UNKNOWN_NODE(5),
  /// It has no data, and either the group has not begun or the one who asks is volatile.
  WITHOUT_DATA(6),
  /// One of the two runs with `persistence none`, and the other does not.
  OTHER_PERSISTENCE(7);

  private final int number;

  LinkRefusal(int number) {
    this.number = number;
  }

  int number() {
    return number;
  }
}
