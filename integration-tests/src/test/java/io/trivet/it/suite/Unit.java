package io.trivet.it.suite;

import java.util.List;

/// Tests of one module that run in one JVM and have one result.
///
/// @param name unique in a suite, and a relative path
/// @param properties JVM options with its sizes, seeds and compiler
record Unit(Stage stage, String name, List<TestMethod> tests, List<String> properties) {
  String module() {
    return tests.getFirst().module();
  }

  /// Real servers have timeouts, which a busy neighbor would trigger.
  boolean runsAlone() {
    return !stage.isDeterministic() || module().equals("integration-tests");
  }
}
