package io.trivet.storage.memory;

/// How much data from disk a request keeps in memory while it waits for room. When nothing can be
/// evicted, those that pin more are refused first, which may make room for the others.
public enum PinnedData {
  NONE,
  /// A large value, or a few keys.
  LITTLE,
  /// Many keys or pages.
  MUCH
}
