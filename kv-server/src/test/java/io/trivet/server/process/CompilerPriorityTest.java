package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.platform.KernelFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Runs in a JVM of its own, because a priority cannot be raised again.
final class CompilerPriorityTest {
  @Test
  void onlyTheOptimizingCompilerGetsALowerPriority() throws IOException {
    int own = niceness(ProcessHandle.current().pid());
    int lower = Math.min(own + 10, 19);
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=4",
                "-XX:CICompilerCount=3",
                "-XX:-UseDynamicNumberOfCompilerThreads",
                "-cp",
                System.getProperty("java.class.path"),
                CompilerPriorityTest.class.getName())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = child.inputReader()) {
      assertThat(output.lines().toList()).endsWith("C1 " + own, "C2 " + lower, "C2 " + lower);
    }
  }

  static void main() throws IOException {
    CompilerPriority.lower();
    for (String name : new String[] {"C1 ", "C2 "}) {
      for (int thread : KernelFiles.SYSTEM.threadsNamed(name)) {
        System.out.println(name + niceness(thread));
      }
    }
  }

  private static int niceness(long thread) throws IOException {
    String stat = Files.readString(Path.of("/proc/self/task/" + thread + "/stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
  }
}
