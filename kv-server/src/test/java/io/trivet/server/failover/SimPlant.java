package io.trivet.server.failover;

/// Bugs that can be planted around the real parts: each is what a broken one would come to.
enum SimPlant {
  NONE,
  /// A primary counts its own log as synced when it is written (I7).
  PRIMARY_COUNTS_WHAT_IT_HAS_NOT_SYNCED,
  /// Answers leave without a look at the lease (I22).
  ANSWERS_WITHOUT_A_LEASE,
  /// What was held at the end of a tenure is answered after it (I27).
  HELD_ANSWERS_SURVIVE_THE_TENURE,
  /// A standby writes to its checkpoint what is not committed (I9).
  STANDBY_CHECKPOINTS_WHAT_IS_NOT_COMMITTED,
  /// A standby says that it has synced what it has only taken (I7).
  STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC,
  /// A node that starts cuts its log to where it knew it to be committed (I18).
  START_CUTS_TO_THE_OWN_COMMIT_MARK,
  /// A standby becomes primary before it has applied all of its log (I24).
  PROMOTED_BEFORE_ALL_IS_APPLIED,
  /// What a node promised is forgotten in a crash (I5).
  PROMISE_IS_NOT_DURABLE,
  /// A copy is another one after a new start of its machine, though all of it was synced (I37).
  CLEAN_STOP_IS_FORGOTTEN,
  /// The mark of a clean stop is there still when its machine loses power (I6).
  CLEAN_STOP_HOLDS_FOR_EVER,
  /// A copy without data founds the group while another one with data is late (I7).
  EMPTY_COPY_MAY_FOUND,
  /// Who waits for an answer goes on waiting while what it shows is taken back (I21).
  READERS_STAY_WHILE_FRAMES_ARE_TAKEN_BACK,
  /// A start does not look for signs that the copy has lost what it acknowledged (I6).
  CORRUPTION_GOES_UNNOTICED,
  /// A node tells the others that it serves a shard as soon as it is appointed (I24).
  NODE_SAYS_TOO_EARLY_THAT_IT_SERVES,
  /// A node goes by a map before it is on its disk, and begins with an older one.
  NODE_GOES_BY_A_MAP_IT_FORGETS,

  /// The map drops a member that its shard still counts on (E7).
  MOVE_IS_REPORTED_BEFORE_IT_IS_DONE,
  /// A clone reports a sync that it has not made (E10).
  SPLIT_NAMES_A_CLONE_THAT_HAS_NOT_SYNCED,
  /// A new primary serves before it has the reservations of its prepare records (T7).
  TRANSACTION_IS_RESTORED_LATE,
  /// A new primary denies the forwarded writes that were applied, so they are resent (I28).
  FORWARDED_WRITE_IS_REPEATED,
  /// A primary executes two forwarded writes in the wrong order (I29).
  FORWARDED_PIPELINE_IS_REORDERED,
  /// A primary reports the same versions in both rounds of every validated read (T15).
  TRANSACTION_VERSIONS_STAY
}
