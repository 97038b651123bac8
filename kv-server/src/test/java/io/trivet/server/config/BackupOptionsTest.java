package io.trivet.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Backup settings that cannot work are refused at startup.
final class BackupOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "--backup-every 60, backup-to is missing",
    "--backup-keep 7, backup-every is missing",
    "--backup-every 60 --backup-to b --persistence none, backups are not possible",
    "--backup-key-file FILE, openssl rand",
    "--peer-secret-file FILE, openssl rand",
    "--backup-password-file FILE.missing, short.missing"
  })
  void namesTheProblem(String line, String problem, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("short"), "password\n");
    List<String> words =
        Stream.of(line.split(" ", -1)).map(word -> word.replace("FILE", file.toString())).toList();

    assertThatThrownBy(() -> ConfigLoader.load(null, words)).hasMessageContaining(problem);
  }
}
