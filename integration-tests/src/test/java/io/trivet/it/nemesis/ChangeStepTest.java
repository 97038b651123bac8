package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A message that is reworded would silently take its step out of the nemesis.
final class ChangeStepTest {

  @Test
  void theServerHasEveryMessageThatAFaultIsAimedAt() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String module : List.of("kv-raft", "kv-server")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          sources.append(Files.readString(file));
        }
      }
    }
    assertThat(Stream.of(ChangeStep.values()).flatMap(step -> step.messages().stream()))
        .allMatch(message -> sources.indexOf(message) >= 0);
  }
}
