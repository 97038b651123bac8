package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// When a process counts as only collecting garbage, and when its garbage must make room.
final class GcWatchdogTest {
  private final GcWatchdog watchdog = new GcWatchdog(0);
  private long nowMs;
  private long pausedMs;
  private long collections;

  private boolean pass(int periods, long ms, long paused, int full, int oldPercent) {
    boolean isThrashing = false;
    for (int i = 0; i < periods; i++) {
      nowMs += ms;
      pausedMs += paused;
      collections += full;
      isThrashing |= watchdog.isThrashing(nowMs, pausedMs, collections, oldPercent);
    }
    return isThrashing;
  }

  @Test
  void tenSecondsOfFullCollectionsWithoutABreakAreThrashing() {
    assertThat(pass(4, 2_000, 1_950, 6, 99)).isFalse();
    assertThat(pass(1, 2_000, 300, 1, 40)).isFalse();
    assertThat(pass(4, 2_000, 1_950, 6, 99)).isFalse();
    assertThat(pass(1, 2_000, 1_950, 6, 99)).isTrue();
  }

  @Test
  void aSuspensionDuringACollectionIsNot() {
    assertThat(pass(1, 600_000, 599_000, 6, 95)).isFalse();
    assertThat(pass(20, 2_000, 600, 2, 95)).isFalse();
  }

  @Test
  void slowCollectionsThatFreeMemoryAreNot() {
    assertThat(pass(20, 9_000, 8_900, 1, 50)).isFalse();
    assertThat(pass(20, 9_000, 8_900, 0, 95)).isFalse();
  }

  @Tag("small-machines")
  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
  void aJvmWithAFullHeapExitsAndSaysWhy(String collector, @TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("log");
    Process jvm = start(FullHeap.class, log, "-Xmx96m", collector);
    try {
      assertThat(jvm.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log)).contains("only collects garbage");
      assertThat(jvm.exitValue()).isEqualTo(75);
    } finally {
      jvm.destroyForcibly();
    }
  }

  /// Within the time of this test, only the lack of memory can cause a collection (ADR 0189).
  @Tag("small-machines")
  @ParameterizedTest
  @CsvSource({"270, true", "50, false"})
  void garbageIsReturnedOnlyIfTheMachineIsNearlyFull(
      int otherMb, boolean shrinks, @TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    Process jvm =
        start(
            GrownHeap.class,
            log,
            "-XX:MaxRAM=512m",
            "-Xmx204m",
            "-Xmn48m",
            "-XX:+UseSerialGC",
            "-XX:-ShrinkHeapInSteps",
            "-DotherMb=" + otherMb);
    try {
      assertThat(jvm.waitFor(50, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log)).contains("returned 64 MB: " + shrinks);
    } finally {
      jvm.destroyForcibly();
    }
  }

  private static Process start(Class<?> main, Path log, String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  /// Fills its heap with garbage and `otherMb` outside of it, and then runs the watchdog for 15 s.
  static final class GrownHeap {
    private GrownHeap() {}

    public static void main(String[] arguments) {
      Arena.global().allocate((long) Integer.getInteger("otherMb") << 20).fill((byte) 1);
      byte[][] kept = new byte[700][];
      for (int i = 0; ProcessMemory.OWN.heapBytes() < 160 << 20; i++) {
        kept[i % kept.length] = new byte[100_000];
      }
      Arrays.fill(kept, null);
      long beforeBytes = ProcessMemory.OWN.privateBytes();
      CountDownLatch stopped = new CountDownLatch(1);
      CompletableFuture.delayedExecutor(15, TimeUnit.SECONDS).execute(stopped::countDown);
      GcWatchdog.run(new SystemClock()::monotonicNs, stopped);
      long returnedBytes = beforeBytes - ProcessMemory.OWN.privateBytes();
      System.out.println("returned 64 MB: " + (returnedBytes > 64 << 20));
    }
  }

  /// Fills nearly all of its heap, and then keeps replacing the oldest objects.
  static final class FullHeap {
    private FullHeap() {}

    public static void main(String[] arguments) {
      FatalError.catchUncaught();
      Thread.ofPlatform()
          .daemon()
          .start(() -> GcWatchdog.run(new SystemClock()::monotonicNs, new CountDownLatch(1)));
      Runtime jvm = Runtime.getRuntime();
      byte[][] kept = new byte[(int) (jvm.maxMemory() / 256)][];
      System.gc();
      long freeBytes = jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory();
      int count = (int) ((freeBytes - (5 << 20)) / 256);
      for (int i = 0; ; i = (i + 1) % count) {
        kept[i] = new byte[240];
      }
    }
  }
}
