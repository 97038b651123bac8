package io.trivet.raft.model;

/// A node in one shard of [ShardModel].
///
/// @param group [ShardModelState#PARENT] or [ShardModelState#CHILD]
record Actor(int group, int index) {
  /// The code of the quorum, Raft's leader, the map and the power supply.
  static final int NOBODY = -1;

  /// The number by which [Search] knows it.
  int code() {
    return group * ShardNode.MAX_NODES + index;
  }

  static String name(int code) {
    if (code == NOBODY) {
      return "-";
    }
    String node = ShardNode.idOf(code % ShardNode.MAX_NODES).text();
    return code < ShardNode.MAX_NODES ? node : "child " + node;
  }
}
