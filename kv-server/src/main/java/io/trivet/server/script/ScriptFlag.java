package io.trivet.server.script;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a script's first line, or the registration of a function, declares.
public enum ScriptFlag {
  /// It only reads: so it runs on a standby, and when memory is full.
  NO_WRITES,
  /// It may write when memory is full.
  ALLOW_OOM,
  /// It runs on a standby whose data are too old, as long as it does not use them.
  ALLOW_STALE,
  /// A cluster refuses it.
  NO_CLUSTER,
  /// On a shard's port it may use keys of several slots.
  ALLOW_CROSS_SLOT_KEYS;

  /// The flag that is written so, or null.
  static @Nullable ScriptFlag named(String word) {
    return Arrays.stream(values()).filter(flag -> flag.word().equals(word)).findAny().orElse(null);
  }

  /// How it is written: `no-writes`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
