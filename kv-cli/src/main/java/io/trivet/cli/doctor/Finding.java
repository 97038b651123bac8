package io.trivet.cli.doctor;

import io.trivet.cli.node.JsonObject;
import java.util.Locale;

/// Something that an operator should see to.
///
/// @param topic one word, as docs/runbooks/troubleshooting.md has it
/// @param what was found, beginning with where
/// @param cure what to do
record Finding(Severity severity, String topic, String what, String cure) {

  /// The most severe first.
  enum Severity {
    /// Data or service is at stake now.
    PROBLEM,
    WARNING,
    /// A possible improvement of a healthy system. It does not affect the exit code.
    ADVICE
  }

  static Finding problem(String topic, String what, String cure) {
    return new Finding(Severity.PROBLEM, topic, what, cure);
  }

  static Finding warning(String topic, String what, String cure) {
    return new Finding(Severity.WARNING, topic, what, cure);
  }

  static Finding advice(String topic, String what, String cure) {
    return new Finding(Severity.ADVICE, topic, what, cure);
  }

  boolean isProblem() {
    return severity == Severity.PROBLEM;
  }

  /// For `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("severity", label())
        .with("topic", topic)
        .with("message", what)
        .with("remedy", cure);
  }

  /// Its two lines on the page.
  String text() {
    return "%-7s  %s: %s\n         %s\n"
        .formatted(isProblem() ? "PROBLEM" : label(), topic, what, cure);
  }

  private String label() {
    return severity.name().toLowerCase(Locale.ROOT);
  }
}
