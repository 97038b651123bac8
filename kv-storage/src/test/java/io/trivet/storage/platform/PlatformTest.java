package io.trivet.storage.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The answers on Linux, and the fallbacks on a system without its files.
final class PlatformTest {
  private static final String BOOT_ID = "proc/sys/kernel/random/boot_id";

  @TempDir Path root;

  @Test
  void recognizesTheSystemByItsName() {
    assertThat(Platform.named("Linux")).isEqualTo(Platform.LINUX);
    assertThat(Platform.named("Mac OS X")).isEqualTo(Platform.MACOS);
    assertThat(Platform.named("FreeBSD")).isEqualTo(Platform.OTHER);
  }

  @Test
  void errorNumbersAreThoseOfTheSystem() {
    assertThat(Arrays.stream(SystemError.values()).map(error -> error.number(Platform.MACOS)))
        .containsExactly(2, 5, 28, 47, 49, 61, 69);
    assertThat(SystemError.CONNECTION_REFUSED.isIn(new IOException("Connection refused"))).isTrue();
  }

  @Test
  void readsTheKernelsFiles() throws IOException {
    write("proc/self/status", "Name:\tjava\nVmRSS:\t    2048 kB\nRssAnon:\t 1024 kB\n");
    write("proc/self/stat", "7 (a) b) S 1 7 7 0 -1 0 1 2 3 4 500 60 0 0\n");
    write("sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n");
    KernelFiles kernel = new KernelFiles(root);
    assertThat(kernel.residentBytes()).isEqualTo(2 << 20);
    assertThat(kernel.anonymousBytes()).isEqualTo(1 << 20);
    assertThat(kernel.systemCpuMs()).isEqualTo(600);
    assertThat(kernel.hugePageBytes()).isEqualTo(2 << 20);
  }

  @Test
  void missingKernelFilesReadAsZero() {
    KernelFiles kernel = new KernelFiles(root);
    assertThat(kernel.residentBytes()).isZero();
    assertThat(kernel.anonymousBytes()).isZero();
    assertThat(kernel.systemCpuMs()).isZero();
    assertThat(kernel.hugePageBytes()).isZero();
    assertThat(kernel.machineTimes()).isEmpty();
  }

  @Test
  void volumeIdIsOneWordAndEmptyForADeviceWithoutOne() throws IOException {
    write("sys/dev/block/259:300/wwid", "nvme.1d0f vol1\n");
    assertThat(new KernelFiles(root).volumeId(0x11_03_2c)).isEqualTo("nvme.1d0fvol1");
    assertThat(new KernelFiles(root).volumeId(0x11_03_2d)).isEmpty();
  }

  @Test
  void bootIdIsTheKernels() throws IOException {
    String reported = "0f4b7a52-9c1d-4e0a-8b53-2d6f1c7e9a10";
    write(BOOT_ID, reported + "\n");
    UUID bootId = BootId.read(Platform.LINUX, new KernelFiles(root));
    assertThat(bootId).hasToString(reported);
    assertThat(BootId.isSubstitute(bootId)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"LINUX", "OTHER"})
  void missingBootIdNeverLooksLikeTheSameBoot(Platform platform) {
    UUID first = BootId.read(platform, new KernelFiles(root));
    assertThat(BootId.isSubstitute(first)).isTrue();
    assertThat(BootId.read(platform, new KernelFiles(root))).isNotEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "masked\n", "1-2-3-4-5"})
  void malformedBootIdCountsAsMissing(String text) throws IOException {
    write(BOOT_ID, text);
    assertThat(BootId.isSubstitute(BootId.read(Platform.LINUX, new KernelFiles(root)))).isTrue();
  }

  @Test
  void unknownKernelVariableIsEmpty() {
    assertThat(SystemCalls.sysctl("kern.nosuchvariable")).isEmpty();
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }
}
