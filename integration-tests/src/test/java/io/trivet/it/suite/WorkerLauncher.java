package io.trivet.it.suite;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Starts a [JUnitWorker] on the class path and with the settings of a module.
///
/// Threads: any.
final class WorkerLauncher implements UnitScheduler.Launcher {
  /// The modules with tests.
  static final List<String> MODULES =
      List.of("kv-storage", "kv-raft", "kv-server", "kv-cli", "integration-tests");

  private static final Duration DISCOVERY_LIMIT = Duration.ofMinutes(5);

  private final Path root;
  private final List<String> overrides;
  private final Duration limit;
  private final Map<String, PomSettings> settings = new HashMap<>();

  /// @param overrides `-D` options that take precedence over a unit's
  /// @param limit the timeout of a unit
  WorkerLauncher(Path root, List<String> overrides, Duration limit) throws IOException {
    this.root = root;
    this.overrides = overrides;
    this.limit = limit;
    for (String module : MODULES) {
      settings.put(module, new PomSettings(root, module));
    }
  }

  /// All tests. Their list is cached in the directory of the results.
  List<TestMethod> discover(Path directory) throws IOException, InterruptedException {
    List<TestMethod> tests = new ArrayList<>();
    for (String module : MODULES) {
      Path list = Files.createDirectories(directory).resolve(module + ".tests");
      Path log = directory.resolve(module + ".log");
      if (!Files.exists(list)
          && await(worker(module, List.of(), "discover", list), log, DISCOVERY_LIMIT)
              != ResultStore.Outcome.PASSED) {
        throw new IOException("cannot discover the tests of " + module + "; see " + log);
      }
      Files.readAllLines(list).forEach(line -> tests.add(TestMethod.decode(line)));
    }
    return tests;
  }

  boolean checksMemory(TestMethod test) {
    return settings.get(test.module()).checksMemory(test.className());
  }

  @Override
  public boolean prepare(Stage stage) throws IOException, InterruptedException {
    return new ProcessBuilder(root.resolve(".ci/prepare").toString(), stage.toString())
            .inheritIO()
            .start()
            .waitFor()
        == 0;
  }

  @Override
  public ResultStore.Outcome run(Unit unit, Path log) throws IOException, InterruptedException {
    List<String> options = new ArrayList<>();
    options.add("-XX:TieredStopAtLevel=4"); // as in production, and unlike mvn verify
    if (!unit.tests().getFirst().className().endsWith("IT")) {
      options.add("-Dtrivet.compilerLevel=1"); // as in integration-tests/pom.xml
    }
    options.addAll(unit.properties());
    options.addAll(overrides);
    Path list =
        Files.write(Path.of(log + ".tests"), unit.tests().stream().map(TestMethod::id).toList());
    try {
      return await(worker(unit.module(), options, "run", list), log, limit);
    } finally {
      Files.delete(list);
    }
  }

  private ProcessBuilder worker(String module, List<String> options, String action, Path list)
      throws IOException {
    Path directory = root.resolve(module);
    String classPath =
        String.join(
            File.pathSeparator,
            directory.resolve("target/test-classes").toString(),
            directory.resolve("target/classes").toString(),
            Files.readString(directory.resolve("target/test-classpath")).strip(),
            root.resolve("integration-tests/target/test-classes").toString());
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(settings.get(module).jvmOptions());
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, JUnitWorker.class.getName(), action, list.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    settings.get(module).guard(builder.environment());
    return builder;
  }

  private static ResultStore.Outcome await(ProcessBuilder worker, Path log, Duration limit)
      throws IOException, InterruptedException {
    worker
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    try (ProcessTree tree = new ProcessTree(worker)) {
      if (!tree.await(limit)) {
        tree.dumpThreads();
        return ResultStore.Outcome.TIMED_OUT;
      }
      return tree.root().exitValue() == JUnitWorker.EXIT_PASSED
          ? ResultStore.Outcome.PASSED
          : ResultStore.Outcome.FAILED;
    }
  }
}
