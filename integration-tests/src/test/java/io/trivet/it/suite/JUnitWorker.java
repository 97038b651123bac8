package io.trivet.it.suite;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The main class of the runner's child JVMs, which start in a module's directory.
///
/// `discover FILE` lists the module's tests in the file. `run FILE` runs those that the file lists.
final class JUnitWorker {
  /// Not 0, so that a test which calls `System.exit(0)` does not pass its unit.
  static final int EXIT_PASSED = 100;

  private static final Path CLASSES = Path.of("target", "test-classes");

  private JUnitWorker() {}

  static void main(String[] arguments) throws IOException {
    ProcessHandle.current().parent().orElseThrow().onExit().thenRun(JUnitWorker::abandon);
    Path file = Path.of(arguments[1]);
    if (arguments[0].equals("discover")) {
      ResultStore.replace(file, discover().map(TestMethod::encode).toList());
    } else if (!run(
        Files.readAllLines(file).stream().map(DiscoverySelectors::selectUniqueId).toList(),
        System.out)) {
      System.exit(1);
    }
    System.exit(EXIT_PASSED);
  }

  /// The runner was killed, and cannot clean up.
  private static void abandon() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    System.exit(1);
  }

  private static Stream<TestMethod> discover() {
    LauncherDiscoveryRequest request =
        request(DiscoverySelectors.selectClasspathRoots(Set.of(CLASSES.toAbsolutePath())))
            .filters(ClassNameFilter.includeClassNamePatterns("[^$]*"))
            .build();
    TestPlan plan = LauncherFactory.create().discover(request);
    return plan.getRoots().stream()
        .flatMap(engine -> plan.getDescendants(engine).stream())
        .flatMap(JUnitWorker::describe);
  }

  private static Stream<TestMethod> describe(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return Stream.empty();
    }
    String module = Path.of("").toAbsolutePath().getFileName().toString();
    ResourceLock lock = method.getJavaClass().getAnnotation(ResourceLock.class);
    List<Stage> stages =
        test.getTags().stream()
            .map(TestTag::getName)
            .filter(tag -> !tag.equals("jazzer"))
            .map(Stage::named)
            .toList();
    return (stages.isEmpty() ? Stream.of(Stage.QUICK) : stages.stream())
        .map(stage ->
            new TestMethod(
                module,
                stage,
                method.getClassName(),
                method.getMethodName(),
                lock == null ? "" : lock.value(),
                isSeeded(method.getClassName()),
                test.getUniqueId()));
  }

  /// Looks for the descriptor of `TestSeeds.required` in the constant pool.
  private static boolean isSeeded(String className) {
    try {
      Path file = CLASSES.resolve(className.replace('.', '/') + ".class");
      return Files.readString(file, StandardCharsets.ISO_8859_1)
          .contains("(I)Lio/trivet/testing/TestSeeds;");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns whether tests ran and all passed. A skipped or aborted test has not passed.
  static boolean run(List<? extends DiscoverySelector> tests, PrintStream out) {
    Progress progress = new Progress(out);
    LauncherFactory.create().execute(request(tests).build(), progress);
    out.printf("%d passed, %d failed or skipped%n", progress.passed, progress.problems);
    return progress.passed > 0 && progress.problems == 0;
  }

  private static LauncherDiscoveryRequestBuilder request(List<? extends DiscoverySelector> tests) {
    return LauncherDiscoveryRequestBuilder.request()
        .selectors(tests)
        .configurationParameter("jazzer.hooks", "false");
  }

  /// Prints each event at once, because a timeout would lose a summary.
  private static final class Progress implements TestExecutionListener {
    private final PrintStream out;
    private final long startNs = System.nanoTime();
    private int passed;
    private int problems;

    Progress(PrintStream out) {
      this.out = out;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
      out.println("STARTED " + test.getLegacyReportingName() + " at " + seconds + " s");
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
      problems++;
      out.println("SKIPPED " + test.getLegacyReportingName() + ": " + reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
        problems++;
        out.println(result.getStatus() + " " + test.getLegacyReportingName());
        result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(out));
      } else if (test.isTest()) {
        passed++;
      }
    }
  }
}
