package io.trivet.server.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.storage.value.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `LD_PRELOAD` Lua's library has another `realloc` than Java finds by that name.
final class PreloadedMallocTest {

  /// In a process of its own. Debian's `redis-server` brings jemalloc along.
  @Test
  void scriptsRunWithJemalloc(@TempDir Path folder) throws Exception {
    Optional<Path> jemalloc =
        Stream.of("x86_64", "aarch64")
            .map(machine -> Path.of("/usr/lib", machine + "-linux-gnu", "libjemalloc.so.2"))
            .filter(Files::exists)
            .findFirst();
    assumeTrue(jemalloc.isPresent(), "jemalloc is not installed");
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElse("java"),
                "-Djava.library.path=" + System.getProperty("java.library.path"),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                OneScript.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("LD_PRELOAD", jemalloc.orElseThrow().toString());
    Process process = builder.start();
    try {
      int status = process.waitFor();
      assertThat(status).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }

  /// Lets Lua grow a table that Java has made, and Java free what Lua has made.
  static final class OneScript {
    public static void main(String[] arguments) {
      Chunk script = new Chunk(Bytes.utf8("for i = 1, 999 do ARGV[i] = {} end return #ARGV"));
      try (Interpreter interpreter = new Interpreter(8 << 20)) {
        String reply = new FakeHost(999).run(interpreter, script);
        if (!reply.equals(":999")) {
          throw new AssertionError(reply);
        }
      }
    }
  }
}
