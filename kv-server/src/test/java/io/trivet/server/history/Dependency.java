package io.trivet.server.history;

/// Why one transaction must precede another in every valid serial order.
enum Dependency {
  /// The second appended after the first.
  WRITE_WRITE("ww"),
  /// The second read the first's append.
  WRITE_READ("wr"),
  /// The first read the list without the second's append.
  READ_WRITE("rw"),
  /// The first completed before the second was invoked.
  REAL_TIME("rt"),
  /// Leaves a junction, and continues the dependency that entered it.
  CONTINUED("");

  private final String label;

  Dependency(String label) {
    this.label = label;
  }

  /// Its abbreviation in an explanation.
  String label() {
    return label;
  }
}
