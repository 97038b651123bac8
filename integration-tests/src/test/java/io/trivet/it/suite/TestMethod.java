package io.trivet.it.suite;

/// A test method as JUnit discovered it, with all its invocations.
///
/// @param stage a method with several tags is listed once for each
/// @param resource the `@ResourceLock` of its class, or empty; classes with the same one share a
///   JVM
/// @param isSeeded whether its class draws seeds from `TestSeeds`
/// @param id JUnit's unique id
record TestMethod(
    String module,
    Stage stage,
    String className,
    String name,
    String resource,
    boolean isSeeded,
    String id) {
  static TestMethod decode(String line) {
    String[] fields = line.split("\t");
    return new TestMethod(
        fields[0],
        Stage.named(fields[1]),
        fields[2],
        fields[3],
        fields[4],
        Boolean.parseBoolean(fields[5]),
        fields[6]);
  }

  String encode() {
    return String.join(
        "\t", module, stage.toString(), className, name, resource, Boolean.toString(isSeeded), id);
  }

  /// The class name without the prefix that all have.
  String shortClassName() {
    return className.replace("io.trivet.", "");
  }
}
