package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the launcher does before a Java runs, with a Java and a Maven of a few words.
@Timeout(60)
final class LauncherTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"HUP, 129", "INT, 130", "TERM, 143"})
  void signalDuringTheFirstStartEndsItsTrainingToo(String signal, int exitCode) throws Exception {
    Path installed = Files.createDirectories(folder.resolve("installed/lib")).getParent();
    Path training = folder.resolve("training");
    program(
        "java",
        "case \"$*\" in *aot-training) echo $$ >'%s'; kill -%s $PPID; exec sleep 20 ;; esac"
            .formatted(training, signal));
    Process launcher = launch(installed, folder.resolve("jdk"));
    assertThat(output(launcher))
        .isEqualTo("kv: preparing a fast start: once, for a minute or two ...\n");
    assertThat(launcher.waitFor()).isEqualTo(exitCode);
    long process = Long.parseLong(Files.readString(training).strip());
    assertThat(ProcessHandle.of(process).stream())
        .allSatisfy(left -> assertThat(left.onExit()).succeedsWithin(Duration.ofSeconds(10)));
  }

  /// By the jar the next start sees whether there is something to build.
  @Test
  void buildThatIsCutOffLeavesNoHalfOfAJar() throws Exception {
    Path tree = Files.createDirectory(folder.resolve("tree"));
    Files.createFile(tree.resolve("pom.xml"));
    Path jar =
        Files.createDirectories(tree.resolve("kv-cli/target/lib")).resolveSibling("kv-cli.jar");
    program("java", "exit 1");
    program(
        "mvn",
        "echo half >'%s'; kill -TERM $(cut -d' ' -f4 /proc/$PPID/stat); exec sleep 20"
            .formatted(jar));
    assertThat(launch(tree, folder.resolve("jdk")).waitFor()).isEqualTo(143);
    assertThat(jar).doesNotExist();
  }

  @Test
  void buildRunsOnTheJavaThatWasFoundWhereJavaHomeIsWrong() throws Exception {
    Path tree = Files.createDirectory(folder.resolve("tree"));
    Files.createFile(tree.resolve("pom.xml"));
    program("java", "exit 1");
    program("mvn", "echo \"[ERROR] on $JAVA_HOME\"; exit 1");
    Process launcher = launch(tree, folder.resolve("gone"));
    assertThat(output(launcher))
        .contains("[ERROR] on " + folder.toRealPath().resolve("jdk") + "\n")
        .endsWith("kv: the build failed.\n");
    assertThat(launcher.waitFor()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "25, -XX:MaxRAM=1g -Dx=y, ' -XX:MaxRAM=1g -Dx=y -cp '",
    "26, -XX:MaxRAM=1g -Dx=y, ' -Dtrivet.maxRam=1073741824 -Xmx419430k -Dx=y -cp '",
    "27, -Xmx64m -XX:MaxRAM=100M, ' -Dtrivet.maxRam=104857600 -Xmx40960k -Xmx64m -cp '",
    "27, -XX:MaxRAM=100m -XX:MaxRAMPercentage=50.0, ' -Xmx51200k -XX:MaxRAMPercentage=50.0 -cp '",
    "27, -XX:MaxRAM=0, 'kv.aot -cp '"
  })
  void newerJavaGetsItsMemoryShareWithoutMaxRam(int version, String options, String expected)
      throws Exception {
    Path installed = installed("echo \"$*\"");
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");
    String words = output(launch(installed, folder.resolve("jdk"), "KV_JAVA_OPTS=" + options));
    assertThat(words).contains(expected);
    assertThat(words.contains("-XX:+IgnoreUnrecognizedVMOptions")).isEqualTo(version > 25);
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:MaxRAM=512m, '', true",
    "-XX:MaxRAM=1g, '', false",
    "-XX:MaxRAM=0, '', false",
    "-XX:MaxRAM=512m -XX:+UseZGC, '', false",
    "-XX:MaxRAM=512m, -XX:+UseG1GC, false"
  })
  void smallShareGetsTheSerialCollectorUnlessAnotherIsChosen(
      String options, String toolOptions, boolean isSerial) throws Exception {
    Process launcher =
        launch(
            installed("echo \"$*\""),
            folder.resolve("jdk"),
            "KV_JAVA_OPTS=" + options,
            "JAVA_TOOL_OPTIONS=" + toolOptions);
    assertThat(output(launcher).contains("-XX:+UseSerialGC")).isEqualTo(isSerial);
  }

  @ParameterizedTest
  @CsvSource({
    "KV_JAVA_OPTS=-XX:MaxRAM=512m, true",
    "JAVA_TOOL_OPTIONS=-XX:MaxRAM=512m, true",
    "KV_JAVA_OPTS=-XX:MaxRAM=768m, false",
    "KV_JAVA_OPTS=-XX:MaxRAM=1g JDK_JAVA_OPTIONS=-XX:MaxRAM=512m, false",
    "KV_JAVA_OPTS=-XX:MaxRAM=1g _JAVA_OPTIONS=-XX:MaxRAM=512m, true",
    "KV_JAVA_OPTS=, false"
  })
  void onlyASmallNodeGetsTheFlagsThatSaveMemory(String variables, boolean isSmall)
      throws Exception {
    Process launcher =
        launch(installed("echo \"$*\""), folder.resolve("jdk"), variables.split(" ", -1));
    String flags = output(launcher);
    assertThat(flags.contains("-XX:ArchiveRelocationMode=0")).isEqualTo(isSmall);
    assertThat(flags.contains("-XX:-ShrinkHeapInSteps")).isEqualTo(isSmall);
  }

  @ParameterizedTest
  @CsvSource({
    "0::/slice/node, slice/node/memory.max, true",
    "0::/slice/node, slice/memory.max, true",
    "0::/, memory.max, true",
    "0::/slice/node, slice/other/memory.max, false",
    "4:memory:/slice/node, memory/slice/memory.limit_in_bytes, true",
    "4:memory:/docker/id, memory/memory.limit_in_bytes, true",
    "4:cpu:/slice, memory/slice/memory.limit_in_bytes, false"
  })
  void aLimitOnTheCgroupOrAParentMakesANodeSmall(String group, String limit, boolean isSmall)
      throws Exception {
    Path groups = folder.resolve("groups");
    Files.createDirectories(groups.resolve(limit).getParent());
    Files.writeString(groups.resolve(limit), (512 << 20) + "\n");
    Path own = Files.writeString(folder.resolve("own"), group + "\n");
    Path launcher = Files.copy(Path.of("..", "kv"), installed("echo \"$*\"").resolve("kv"));
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace("/proc/self/cgroup", own.toString())
            .replace("/sys/fs/cgroup", groups.toString()));

    String flags = output(start(launcher, folder.resolve("jdk")));

    assertThat(flags).contains(" -cp ");
    assertThat(flags.contains("-XX:-ShrinkHeapInSteps")).isEqualTo(isSmall);
  }

  /// The JVM refuses to start with an initial heap above the user's maximum.
  @ParameterizedTest
  @CsvSource({
    "KV_JAVA_OPTS=-XX:MaxRAM=2g",
    "KV_JAVA_OPTS=-Xmx64m",
    "JAVA_TOOL_OPTIONS=-XX:MaxRAM=256m",
    "JAVA_TOOL_OPTIONS=-XX:MaxHeapSize=64m"
  })
  void aSmallOrSizedHeapStartsSmall(String variable) throws Exception {
    Process launcher = launch(installed("echo \"$*\""), folder.resolve("jdk"), variable);

    assertThat(output(launcher)).contains("-Xms32m").doesNotContain("InitialHeapSize", "HugePages");
  }

  @ParameterizedTest
  @CsvSource({"LANG=C, LC_TIME=", "LANG=xx_XX.UTF-8, LC_TIME=", "LANG=C.UTF-8, LC_TIME=xx_XX"})
  void javaGetsAUtf8LocaleWhereItWouldHaveAscii(String language, String time) throws Exception {
    Path installed = installed("echo \"$LC_ALL\"");
    assertThat(
            output(
                launch(installed, folder.resolve("jdk"), "LC_ALL=", "LC_CTYPE=", language, time)))
        .isEqualTo("C.UTF-8\n");
  }

  @Test
  void javaSuspendsThreadsWithAnotherSignalThanTheRaftLibraryTakes() throws Exception {
    Path installed = installed("kill -USR2 $$; kill -l \"$_JAVA_SR_SIGNUM\"");
    assertThat(output(launch(installed, folder.resolve("jdk")))).startsWith("RT");
  }

  @Test
  void followsSymbolicLinksWithoutGnuReadlink() throws Exception {
    Path installed = installed("echo \"$*\"");
    program("readlink", "[ $# = 1 ] || exit 1; PATH=${PATH#*:} exec readlink \"$1\"");
    Files.copy(Path.of("..", "kv"), installed.resolve("kv"));
    Path bin = Files.createDirectory(folder.resolve("my bin"));
    Files.createSymbolicLink(bin.resolve("relative"), Path.of("../installed/kv"));
    Path link = Files.createSymbolicLink(folder.resolve("absolute"), bin.resolve("relative"));
    assertThat(output(start(link, folder.resolve("jdk"))))
        .contains("-cp " + installed.toRealPath() + "/lib/* ");
  }

  /// A package that needs no training, with this script as its Java.
  private Path installed(String java) throws IOException {
    Path installed = Files.createDirectories(folder.resolve("installed/lib")).getParent();
    Files.createFile(installed.resolve("kv.aot"));
    program("java", java);
    return installed;
  }

  private void program(String name, String script) throws IOException {
    Path programs = Files.createDirectories(folder.resolve("jdk/bin"));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Path file = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /// Runs a copy of the launcher in a folder, with the programs first on the path.
  private Process launch(Path home, Path javaHome, String... variables) throws IOException {
    return start(Files.copy(Path.of("..", "kv"), home.resolve("kv")), javaHome, variables);
  }

  /// @param variables of the environment, as NAME=VALUE
  private Process start(Path launcher, Path javaHome, String... variables) throws IOException {
    // A build that runs as a background job, or under nohup, would pass on ignored signals.
    ProcessBuilder builder =
        new ProcessBuilder("env", "--default-signal=HUP,INT", launcher.toString(), "--version");
    Map<String, String> environment = builder.environment();
    environment.put("JAVA_HOME", javaHome.toString());
    environment.put("PATH", folder.resolve("jdk/bin") + ":" + environment.get("PATH"));
    for (String variable : variables) {
      String[] parts = variable.split("=", 2);
      environment.put(parts[0], parts[1]);
    }
    return builder.redirectErrorStream(true).start();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
