package io.trivet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class ServerCommandTest {
  @TempDir Path folder;

  @Test
  void valueOfADirectiveReachesTheServerAsItIs() throws IOException {
    for (String value : List.of(atFile(), "@@w", "-hello", "-h", "-Very", "-", "", "a b")) {
      CommandLine server = parse("server", "--dir", value, "--port", "1");
      assertThat(words(server)).containsExactly("--dir", value, "--port", "1");
      assertThat(server.isUsageHelpRequested() || server.isVersionHelpRequested()).isFalse();
    }
  }

  @Test
  void helpAndVersionAreFoundWhereNoValueIsDue() {
    assertThat(parse("server", "-h").isUsageHelpRequested()).isTrue();
    assertThat(parse("server", "--port", "1", "-h").isUsageHelpRequested()).isTrue();
    assertThat(parse("server", "--port", "--help").isUsageHelpRequested()).isTrue();
    assertThat(parse("server", "--port=1", "-V").isVersionHelpRequested()).isTrue();
  }

  @Test
  void fileOfArgumentsIsReadWhereNoValueIsDue() throws IOException {
    assertThat(words(parse("server", atFile()))).containsExactly("--port", "2");
    assertThat(words(parse("server", "--dir", "d", atFile())))
        .containsExactly("--dir", "d", "--port", "2");
  }

  private String atFile() throws IOException {
    return "@" + Files.writeString(folder.resolve("w"), "--port 2");
  }

  private static CommandLine parse(String... args) {
    return Main.commandLine()
        .parseArgs(ServerCommand.shieldValues(args))
        .asCommandLineList()
        .getLast();
  }

  private static List<String> words(CommandLine server) {
    return server.<ServerCommand>getCommand().words();
  }
}
