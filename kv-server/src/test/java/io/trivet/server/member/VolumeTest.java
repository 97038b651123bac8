package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is taken of a disk fits the disk.
final class VolumeTest {
  private static final long MIB = 1L << 20;

  @TempDir Path folder;

  @Test
  void aSmallVolumeIsNotHeldFullBeforeAnythingIsWritten() {
    Volume small = new Volume(16 * MIB);
    assertThat(small.atMost(256 * MIB, 8)).isEqualTo(2 * MIB);
    assertThat(new Volume(1L << 40).atMost(256 * MIB, 8)).isEqualTo(256 * MIB);
  }

  @Test
  void theVolumeIsThatOfTheFirstFolderThatIsThere() throws Exception {
    long bytes = folder.toFile().getTotalSpace();
    assertThat(bytes).isPositive();
    assertThat(Volume.of(folder.resolve("not/made/yet"))).isEqualTo(new Volume(bytes));
    Path data = folder.resolve("data");
    Config config =
        ConfigLoader.load(
            null, List.of("--dir", data.toString(), "--disk-reserve-size", "1000000gb"));
    assertThat(Settings.diskReserveBytes(config)).isEqualTo(bytes / 8);
  }
}
