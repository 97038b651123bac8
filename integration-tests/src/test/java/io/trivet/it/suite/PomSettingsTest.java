package io.trivet.it.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PomSettingsTest {
  @Test
  void unitsCannotReachAwsOrUseTheMachinesCredentials() throws IOException {
    Map<String, String> environment =
        new HashMap<>(Map.of("AWS_SECRET_ACCESS_KEY", "x", "AWS_PROFILE", "x", "PATH", "/bin"));

    new PomSettings(Path.of(".."), "integration-tests").guard(environment);

    assertThat(environment)
        .isEqualTo(
            Map.of(
                "PATH",
                "/bin",
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:0",
                "AWS_ENDPOINT_URL_STS",
                "http://127.0.0.1:0",
                "AWS_CONFIG_FILE",
                "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE",
                "/dev/null"));
  }

  @Test
  void unitsGetTheOptionsOfTheirModule() throws IOException {
    PomSettings storage = new PomSettings(Path.of(".."), "kv-storage");

    assertThat(storage.jvmOptions())
        .contains(
            "-ea", "-XX:+UseSerialGC", "-Dtrivet.requireRedis=true", "-Dtrivet.hashSeed=4711");
    assertThat(storage.checksMemory("io.trivet.storage.table.SlotTableTest")).isTrue();
    assertThat(storage.checksMemory("io.trivet.storage.log.CrashPointTest")).isFalse();
  }
}
