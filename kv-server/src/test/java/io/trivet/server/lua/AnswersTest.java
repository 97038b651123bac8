package io.trivet.server.lua;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The scripts of `answers.txt`, one after the other in one interpreter.
final class AnswersTest {

  @Test
  void scriptsAnswerAsInRedis() throws IOException {
    List<String> lines;
    try (InputStream file = AnswersTest.class.getResourceAsStream("answers.txt")) {
      lines = new String(file.readAllBytes(), UTF_8).lines().skip(1).toList();
    }
    List<String> wrong = new ArrayList<>();
    try (Interpreter interpreter = new Interpreter(64 << 20)) {
      for (int i = 0; i < lines.size(); i += 2) {
        String answer = new FakeHost(1000).run(interpreter, new Chunk(Bytes.utf8(lines.get(i))));
        if (!lines.get(i + 1).equals("  " + answer)) {
          wrong.add(String.join("\n", lines.get(i), lines.get(i + 1), "  " + answer, ""));
        }
      }
    }
    assertThat(lines).isNotEmpty();
    assertThat(wrong).isEmpty();
  }
}
