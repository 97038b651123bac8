package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.nemesis.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the image's entry point makes of a container's command, with a `kv` that prints its
/// arguments and its standard input.
final class ContainerCommandTest {
  private static final Path PROGRAMS = Path.of("..", "deploy", "docker", "bin").toAbsolutePath();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "--requirepass|a b, server|/etc/trivet/kv.conf|--requirepass|a b|",
    "redis-server|--requirepass|x, server|/etc/trivet/kv.conf|--requirepass|x|",
    "redis-server, server|/etc/trivet/kv.conf|",
    "sh|-c|redis-server --requirepass x, server|/etc/trivet/kv.conf|--requirepass|x|",
    "/a b.conf|--hz|5, server|/etc/trivet/kv.conf|-|--hz|5|include \"/a b.conf\"",
    "redis-server|/etc/r.conf, server|/etc/trivet/kv.conf|-|include \"/etc/r.conf\"",
    "server|/etc/trivet/kv.conf, server|/etc/trivet/kv.conf|",
    "server|--requirepass|x, server|/etc/trivet/kv.conf|--requirepass|x|",
    "server|--config|/a.conf, server|--config|/a.conf|",
    "server|--bind|0.0.0.0|--port|7000, server|--bind|0.0.0.0|--port|7000|",
    "server|--port=7000|--bind=0.0.0.0, server|--port=7000|--bind=0.0.0.0|",
    "server|--set|bind=0.0.0.0, server|--set|bind=0.0.0.0|",
    "server|--metrics-bind|0.0.0.0, server|/etc/trivet/kv.conf|--metrics-bind|0.0.0.0|",
    "import|dump.rdb, import|dump.rdb|",
    "kv|cluster|status, cluster|status|",
    "--version, --version|"
  })
  void runsTheCommand(String command, String expected) throws IOException {
    Path kv = Files.writeString(folder.resolve("kv"), "#!/bin/sh\nprintf '%s|' \"$@\"; cat\n");
    assertThat(kv.toFile().setExecutable(true)).isTrue();
    String path = "PATH=" + folder + ":" + PROGRAMS + ":" + System.getenv("PATH");
    List<String> words = List.of(command.split("\\|"));
    assertThat(Command.run(Command.behind(List.of("env", path, "docker-entrypoint.sh"), words)))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"'', unset", "secret, secret"})
  void emptyPasswordIsNotPassedOn(String password, String expected) {
    String entryPoint = PROGRAMS.resolve("docker-entrypoint.sh").toString();
    String print = "printf %s ${REDISCLI_AUTH-unset}";
    assertThat(Command.run("env", "REDISCLI_AUTH=" + password, entryPoint, "sh", "-c", print))
        .isEqualTo(expected);
  }

  /// The default `dir` is relative. From any other directory than `/`, a container that is upgraded
  /// with a configuration without `dir` would start empty.
  @Test
  void imageStartsInTheParentOfItsVolume() throws IOException {
    assertThat(Files.readAllLines(PROGRAMS.resolveSibling("Dockerfile")))
        .contains("VOLUME /data")
        .noneMatch(line -> line.startsWith("WORKDIR"));
  }
}
