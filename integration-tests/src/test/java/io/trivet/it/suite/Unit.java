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

  /// Clusters of processes need both cores, or their timeouts expire. The server tests of the other
  /// modules mostly wait.
  boolean runsAlone() {
    return module().equals("integration-tests")
        || !(stage.isDeterministic() || stage == Stage.SERVERS);
  }
}
