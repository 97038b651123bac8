package io.trivet.server.config;

import java.util.Objects;
import java.util.function.Predicate;

/// A draft that has its default and lacks only what it means.
record OptionReadyDraft<T>(OptionDraft<T> draft, T defaultValue) {
  /// The option, with its meaning: one paragraph that says what it does and what more of it costs.
  Option<T> means(String meaning) {
    return new Option<>(draft, defaultValue, meaning, true, _ -> false);
  }

  /// The option as one of Redis that is accepted and kept and does nothing here, with the reason.
  Option<T> hasNoEffect(String reason) {
    return hasNoEffect(reason, value -> !Objects.equals(value, defaultValue));
  }

  /// @param missed the values that the start warns of, where those are not all but the default
  Option<T> hasNoEffect(String reason, Predicate<T> missed) {
    return new Option<>(draft, defaultValue, reason, false, missed);
  }
}
