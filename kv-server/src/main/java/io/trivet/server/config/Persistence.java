package io.trivet.server.config;

/// Whether keys are kept on disk, the value of `persistence`.
public enum Persistence implements Worded {
  /// In the WAL and the checkpoint.
  DISK,
  /// Only in memory (ADR 0080).
  NONE
}
