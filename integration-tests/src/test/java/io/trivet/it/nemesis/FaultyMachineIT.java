package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A power cut takes what was not synced and nothing else: one that takes more convicts the
/// innocent, and hides what a member does with what it has kept.
@Tag("nemesis")
final class FaultyMachineIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          oflag=append conv=notrunc,fdatasync | old bytesNEW
          oflag=append conv=notrunc           | old bytes
          seek=9 conv=notrunc,fsync           | old bytesNEW
          seek=4 conv=notrunc,fdatasync       | old NEWes
          seek=4 conv=notrunc                 | old bytes
          seek=4 conv=fsync                   | old NEW
          """)
  void powerCutLeavesWhatWasSynced(String how, String left) throws IOException {
    Path source = Files.writeString(folder.resolve("source"), "NEW");
    Path disk = folder.resolve("disk");
    try (FaultyMachine machine = new FaultyMachine(disk)) {
      Path file = Files.writeString(disk.resolve("file"), "old bytes");
      machine.settle();
      List<String> copy = List.of("dd", "bs=1", "if=" + source, "of=" + file);
      Command.run(machine.under(Command.behind(copy, List.of(how.split(" ")))));

      machine.cutPower();

      assertThat(file).hasContent(left);
    }
  }
}
