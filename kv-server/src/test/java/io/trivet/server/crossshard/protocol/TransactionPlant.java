package io.trivet.server.crossshard.protocol;

/// Bugs that can be planted around the real state machines. Each changes a message, or what the
/// simulated shard does, to what a broken implementation would come to.
enum TransactionPlant {
  NONE,
  /// Single-key commands do not look at reservations (T3).
  SINGLE_KEY_COMMAND_IGNORES_RESERVATIONS,
  /// The first attempt waits on all shards at once (T4).
  FIRST_ATTEMPT_WAITS,
  /// A reader confirms and releases while other shards have not granted (T5).
  READER_CONFIRMS_BEFORE_THE_LAST_GRANT,
  /// A shard confirms an attempt whose reservations it has lost (T5).
  LOST_BRANCH_IS_CONFIRMED,
  /// A deposed primary confirms reads (T5).
  CONFIRMATION_IGNORES_THE_LEASE,
  /// A reader confirms data that is not committed (T5).
  CONFIRMATION_IGNORES_THE_COMMIT,
  /// Home announces a decision as soon as it is appended (T6).
  DECISION_IS_ANNOUNCED_BEFORE_IT_COMMITS,
  /// A writer votes as soon as its record is appended (T6).
  WRITER_VOTES_BEFORE_ITS_RECORD_COMMITS,
  /// A prepared writer aborts when its home has no primary (T7).
  PREPARED_WRITER_ABORTS_ALONE,
  /// A new primary serves without the reservations of its records (T7).
  RESERVATIONS_ARE_NOT_RESTORED,
  /// Home answers an inquiry with abort without committing a frame first (T8).
  DEPOSED_HOME_PRESUMES_ABORT,
  /// The transport delivers a request again after a delay (T9).
  REQUEST_IS_RESENT,
  /// A writer without the record reports the finish without committing a frame first (T11).
  DEPOSED_WRITER_REPORTS_THE_FINISH,
  /// A writer reports a finish that is committed but not fsynced (T11).
  FINISH_IS_REPORTED_BEFORE_ITS_FSYNC,
  /// A prepare record counts when it is committed by the shard's policy (T12).
  PREPARE_IS_NOT_FSYNCED,
  /// A decision counts when it is committed by the shard's policy (T12).
  DECISION_IS_NOT_FSYNCED,
  /// A decision does not name the prepares (T13).
  DECISION_LACKS_DEPENDENCIES,
  /// A finish does not name the decision (T13).
  FINISH_LACKS_DEPENDENCIES,
  /// The deletion of a decision does not name the finishes (T13).
  FORGETTING_LACKS_DEPENDENCIES,
  /// A new primary applies a partly applied draft from its start (T14).
  RESUMED_FINISH_STARTS_OVER,
  /// A shard splits while it has prepare records.
  SPLIT_DOES_NOT_DRAIN,
  /// A shard grants a claim on all its keys although home assumes it to have more slots (E11).
  SLOT_RANGE_IS_NOT_COMPARED,
  /// Watches are reserved but not compared.
  WATCHES_ARE_NOT_CHECKED
}
