package io.trivet.server.command;

/// How the replies of several shards or nodes become one; part of a command's [Routing].
public enum ResponsePolicy {
  /// The sum of numbers.
  SUM,
  /// The least number; of several in each reply, the least of each.
  MIN,
  /// The reply that all give, such as OK.
  SAME,
  /// Any reply that is not an error.
  ANY,
  /// The elements of all, in any order.
  ELEMENTS,
  /// The elements of all, in the order of the keys. The handler must return a `Reply.Bulks`.
  ELEMENTS_BY_KEY,
  /// The reply of the cursor's shard, with a cursor that continues in the next shard.
  CURSOR,
  /// The reply of a random shard that has a key.
  RANDOM_KEY,
  /// The slots of all, in the requested order and up to the requested limit.
  SLOT_STATS,
  /// The newest entries of the reachable nodes' command logs, their number, or OK.
  COMMAND_LOG,
  /// This node's INFO, with the key counts of all.
  INFO,
  /// This node's reply, once the others send their MONITOR lines.
  MONITOR,
  /// This node's reply, once the others know its subscriber counts.
  SUBSCRIPTION
}
