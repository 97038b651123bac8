package io.trivet.it.mirror;

import io.trivet.cli.mirror.Mirror;
import io.trivet.it.backup.Tool;
import io.trivet.it.group.Patience;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A link between two ports, with runners on threads of the test.
public final class TestLink implements AutoCloseable {
  private final String name;
  private final int from;
  private final int to;
  private final List<Object> options;
  private final StringWriter output = new StringWriter();
  private final List<Thread> runners = new ArrayList<>();

  /// @param options for every subcommand
  public TestLink(String name, int from, int to, Object... options) {
    this.name = name;
    this.from = from;
    this.to = to;
    this.options = List.of(options);
  }

  /// Creates the link and starts a runner.
  public TestLink create(Object... more) {
    kv("create", more).success();
    return start();
  }

  /// Starts one more runner.
  public TestLink start() {
    runners.add(
        Thread.ofPlatform()
            .daemon()
            .start(() -> Tool.runInto(output, new Mirror(), arguments("run"))));
    return this;
  }

  /// Runs a subcommand with the link's name and sites.
  public Tool kv(String subcommand, Object... more) {
    return Tool.mirror(arguments(subcommand, more));
  }

  /// The same link with the sites exchanged, and without a runner.
  public TestLink reversed() {
    return new TestLink(name, to, from, options.toArray());
  }

  private Object[] arguments(String subcommand, Object... more) {
    return Stream.of(
            List.of(subcommand, name, "--from=127.0.0.1:" + from, "--to=127.0.0.1:" + to),
            options,
            List.of(more))
        .flatMap(List::stream)
        .toArray();
  }

  /// Waits for a condition, and shows the runners' output if it does not come.
  public void await(String what, Patience.Condition condition) {
    Patience.until(() -> what + "; the runners said:\n" + output, condition);
  }

  /// Waits until the first site reports a state.
  public TestLink awaitState(String state) {
    await(
        "the state " + state,
        () ->
            Tool.mirror("status", "127.0.0.1:" + from)
                .output()
                .matches("(?s).*\n%s +\\w+ +\\w+ +%s .*".formatted(name, state)));
    return this;
  }

  /// Waits until a runner has printed a text.
  public void awaitOutput(String text) {
    await("'" + text + "'", () -> output().contains(text));
  }

  /// What the runners have printed.
  public String output() {
    return output.toString();
  }

  /// Stops all runners.
  public void stop() {
    runners.forEach(Thread::interrupt);
    await("the end of the runners", () -> runners.stream().noneMatch(Thread::isAlive));
    runners.clear();
  }

  @Override
  public void close() {
    stop();
  }
}
