package io.trivet.it.cluster;

import io.trivet.it.nemesis.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The containers of `docker-compose.yml`, unchanged, under a name of the test's own. They run in
/// the machine's Docker engine, or where none answers in a [DockerDaemon].
///
/// Threads: as DockerDaemon.
final class ComposeProject implements AutoCloseable {
  private static final String NAME = "trivet-test";

  /// The image that the project builds.
  static final String IMAGE = NAME + "-node";

  /// The image of the service `store`, if a test makes one.
  static final String STORE_IMAGE = NAME + "-store";

  private static final String ROOT = Path.of("..").toAbsolutePath().normalize().toString();

  /// Docker Compose, in the version that `conda-packages.txt` names.
  private final String compose =
      Command.run(ROOT + "/integration-tests/clients/run", "sh", "-c", "command -v docker-compose")
          .lines()
          .toList()
          .getLast();

  private final @Nullable DockerDaemon daemon;

  /// Goes before each command, so that it finds the engine.
  private final List<String> environment =
      new ArrayList<>(List.of("env", "--chdir=" + ROOT + "/deploy/docker", "TRIVET_PASSWORD="));

  /// Finds an engine, or starts one.
  ///
  /// @throws IllegalStateException if there is none, saying what is missing
  ComposeProject() throws IOException {
    daemon = Command.succeeds("docker", "version") ? null : DockerDaemon.start();
    if (daemon != null) {
      environment.addAll(daemon.variables());
    }
  }

  /// Sets a variable for the commands that follow.
  void export(String name, String value) {
    environment.add(name + "=" + value);
  }

  /// Runs a command of Docker Compose in `deploy/docker`, and returns what it printed.
  ///
  /// @throws IllegalStateException with that, if it fails
  String run(String... words) {
    return run(List.of(compose, "--project-name", NAME), words);
  }

  /// The same for a command of Docker.
  String docker(String... words) {
    return run(List.of("docker"), words);
  }

  /// The same for a main class of the tests.
  String java(Class<?> main, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return run(
        List.of(java, "-cp", System.getProperty("java.class.path"), main.getName()), arguments);
  }

  private String run(List<String> program, String... words) {
    return Command.run(Command.behind(Command.behind(environment, program), List.of(words)));
  }

  /// What Docker says of a service's container.
  ///
  /// @param format a template for `docker inspect`
  String inspect(String service, String format) {
    return docker("inspect", "--format", format, NAME + "-" + service + "-1");
  }

  /// Removes the containers, their data and the images.
  @Override
  public void close() {
    try {
      run("down", "--volumes");
      for (String image : List.of(STORE_IMAGE, IMAGE)) {
        if (!docker("images", "--quiet", image).isEmpty()) {
          docker("rmi", image);
        }
      }
    } finally {
      if (daemon != null) {
        daemon.close();
      }
    }
  }
}
