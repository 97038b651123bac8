package io.trivet.it.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.group.Patience;
import io.trivet.it.nemesis.Command;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// The tar.gz, unpacked where a path has spaces and nothing may be written, and run by a user who
/// has no home and no Java.
@Tag("packages")
final class ArchiveIT {
  private static final long MB = 1_000_000;

  @TempDir static Path folder;
  private static Path tree;

  @BeforeAll
  static void unpack() throws IOException {
    tree = Files.createDirectory(folder.resolve("Trivet für alle"));
    Command.run("tar", "-xzf", "" + Packages.archive(), "-C", "" + tree, "--strip-components=1");
    Command.run("chmod", "-R", "a-w", "" + tree);
    Command.run("chmod", "777", "" + folder);
  }

  @AfterAll
  static void allowRemoval() {
    Command.run("chmod", "-R", "u+w", "" + tree);
  }

  @Test
  void serverRunsFromItsClassCacheAndEndsWell() throws Exception {
    int port = FreePort.any();
    int http = FreePort.any();
    Path log = folder.resolve("log");
    List<String> words = kv("server", "--port", "" + port, "--metrics-port", "" + http);
    Process server =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Patience.until(() -> Command.run("cat", "" + log), () -> isOpen(port));
      try (Jedis jedis = new Jedis("127.0.0.1", port)) {
        assertThat(jedis.eval("return redis.call('incr', KEYS[1])", 1, "key")).isEqualTo(1L);
        assertThat(jedis.info("server")).contains("multiplexing_api:epoll");
      }
      try (var page = URI.create("http://127.0.0.1:" + http + "/metrics").toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).contains("# TYPE ");
      }
    } finally {
      server.destroy();
    }
    assertThat(server.waitFor()).isZero();
    assertThat(folder.resolve("data/wal")).isDirectory();
  }

  /// As under `sudo -u` in somebody's home. A JVM by itself would go on in /tmp.
  @Test
  void folderThatTheUserMayNotReadStaysTheWorkingDirectory() throws IOException {
    Path closed = Files.createDirectory(folder.resolve("closed"));
    List<String> words = new ArrayList<>(List.of("env", "-C", "" + closed));
    words.addAll(kv("--version"));
    words.replaceAll(word -> word.replace("-XX:AOTMode=on", "-XshowSettings:properties"));
    Command.run("chmod", "111", "" + closed);
    try {
      assertThat(Command.run(words)).contains("user.dir = " + closed.toRealPath());
    } finally {
      Command.run("chmod", "700", "" + closed);
    }
  }

  /// So the first test can tell.
  @Test
  void classCacheDoesNotFitAJarOfAnotherTime() throws IOException {
    Path jar = tree.resolve("lib/trivet.jar");
    FileTime time = Files.getLastModifiedTime(jar);
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    try {
      assertThatThrownBy(() -> Command.run(kv("--version"))).hasMessageContaining("AOT cache");
    } finally {
      Files.setLastModifiedTime(jar, time);
    }
  }

  @Test
  void staysSmall() throws IOException {
    assertThat(Files.size(Packages.archive())).isLessThan(90 * MB);
    try (Stream<Path> files = Files.walk(tree)) {
      assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(220 * MB);
    }
  }

  @Test
  void everyLibraryHasItsLineInThirdPartyMd() throws IOException {
    String licences = Files.readString(tree.resolve("share/doc/THIRD-PARTY.md"));
    List<String> named =
        Pattern.compile("`([\\w-]+)`")
            .matcher(licences)
            .results()
            .map(each -> each.group(1))
            .toList();
    try (Stream<Path> jars = Files.list(tree.resolve("lib"))) {
      assertThat(jars.map(jar -> jar.getFileName().toString()))
          .filteredOn(jar -> !jar.startsWith("kv-") && !jar.equals("trivet.jar"))
          .isNotEmpty()
          .allMatch(jar -> named.stream().anyMatch(jar::startsWith));
    }
  }

  @Test
  void pagesLinkOnlyToWhatIsThere() throws IOException {
    List<Path> linked = new ArrayList<>();
    try (Stream<Path> files =
        Stream.concat(
            Stream.of(tree.resolve("share/doc/README.md")),
            Files.walk(tree.resolve("share/doc/docs")))) {
      for (Path page : files.filter(Files::isRegularFile).toList()) {
        Pattern.compile("]\\(([\\w./-]+)[#)]")
            .matcher(Files.readString(page))
            .results()
            .forEach(link -> linked.add(page.resolveSibling(link.group(1))));
      }
    }
    assertThat(linked).anyMatch(file -> file.endsWith("alerts.yml")).allMatch(Files::exists);
  }

  /// With `AOTMode=on` the JVM does not start without its cache.
  private static List<String> kv(String... arguments) {
    List<String> words = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      words.addAll(List.of("setpriv", "--reuid=54321", "--regid=54321", "--clear-groups"));
    }
    words.addAll(List.of("env", "-i", "PATH=/usr/bin:/bin", "KV_JAVA_OPTS=-XX:AOTMode=on"));
    words.add(tree.resolve("kv").toString());
    words.addAll(List.of(arguments));
    return words;
  }

  private static boolean isOpen(int port) throws IOException {
    new Socket(InetAddress.getLoopbackAddress(), port).close();
    return true;
  }
}
