package io.trivet.server.crossshard.protocol;

/// What a run of many seeds must have met, or it has tested too little.
enum SimEvent {
  COMMITTED,
  ROLLED_BACK,
  WATCH_FAILED,
  SHARD_DOWN,
  IN_DOUBT,
  CONFLICT,
  FALLBACK,
  PREPARE_RESTORED,
  FINISH_RESUMED,
  POWER_CUT,
  SPLIT,
  HISTORY_CHECKED,
  RESTORE_RESOLVED_A_RECORD
}
