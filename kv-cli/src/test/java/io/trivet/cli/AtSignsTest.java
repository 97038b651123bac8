package io.trivet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AtSignsTest {
  @TempDir Path folder;

  @Test
  void passwordsAndCommandArgumentsStayAsTyped() throws IOException {
    for (String value : List.of(atFile("other"), "@@w", "@")) {
      assertThat(expanded("doctor", "-a", value)).endsWith("-a", value);
      assertThat(expanded("cluster", "call", "host:1", "echo", value)).endsWith("echo", value);
    }
  }

  @Test
  void releasedUsesStillReadTheFile() throws IOException {
    assertThat(expanded("doctor", atFile("--json"))).containsExactly("doctor", "--json");
    assertThat(expanded("bench", "-a", atFile("secret"))).endsWith("-a", "secret");
  }

  @Test
  void escapedPasswordIsMaskedInErrors() {
    StringWriter err = new StringWriter();
    Main.commandLine().setErr(new PrintWriter(err)).execute(AtSigns.escape("log", "-a", "@secret"));
    assertThat(err.toString()).contains("'***'").doesNotContain("secret");
  }

  private String atFile(String text) throws IOException {
    return "@" + Files.writeString(folder.resolve("w"), text);
  }

  private static List<String> expanded(String... args) {
    return Main.commandLine().parseArgs(AtSigns.escape(args)).expandedArgs();
  }
}
