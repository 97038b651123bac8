import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/// Makes the tree that the tar.gz, the .deb and the image hold (ADR 0027). The build runs this file
/// as it is, on the JDK from which the runtime is cut.
///
/// ```
///  kv        the launcher
///  kv.aot    the class cache, which holds for this runtime and these jars, of this size and time
///  lib/      the jars; trivet.jar only names the others
///  native/   RocksDB, Lua and epoll for this processor
///  runtime/  Java, as far as it is used
///  share/    manual page, completion, documents, licences, files for systemd
/// ```
final class MakeTree {

  /// Named by parts of libraries that nobody calls: JavaBeans, and the metrics of SQL databases.
  private static final Set<String> UNUSED_MODULES = Set.of("java.desktop", "java.sql");

  /// For whoever looks into a node that runs: `jcmd`.
  private static final Set<String> TOOL_MODULES = Set.of("jdk.jcmd");

  /// How the names of native libraries end, by `os.arch`.
  private static final Map<String, String> NATIVES =
      Map.of(
          "amd64", "*{-linux64,lua5164,_x86_64}.so",
          "aarch64", "*{-linux-aarch64,lua51arm64,_aarch_64}.so");

  private final Path project;
  private final Path tree;

  private MakeTree(Path project, Path tree) {
    this.project = project;
    this.tree = tree;
  }

  /// @param args the project's folder; the tree's; the time that the packages give their files; the
  ///   class path of `kv`
  public static void main(String[] args) throws IOException, InterruptedException {
    MakeTree make = new MakeTree(Path.of(args[0]), Path.of(args[1]));
    make.clear();
    List<Path> jars = make.jars(args[3]);
    make.natives();
    make.runtime(jars);
    make.documents();
    make.date(FileTime.from(Instant.parse(args[2])));
    make.launcher();
    make.openToAll();
  }

  private void clear() throws IOException {
    for (Path file : filesOf(Files.createDirectories(tree)).reversed()) {
      Files.delete(file);
    }
  }

  /// A class path of `lib/*` would have the order of the file system, and the cache holds for one
  /// order only.
  private List<Path> jars(String classPath) throws IOException {
    Path lib = Files.createDirectories(tree.resolve("lib"));
    List<Path> jars = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      if (entry.endsWith(".jar")) {
        jars.add(Files.copy(Path.of(entry), lib.resolve(Path.of(entry).getFileName())));
      }
    }
    for (Path jar : jars) {
      if (jar.getFileName().toString().startsWith("rocksdbjni")) {
        dropNatives(jar);
      }
    }
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.put(
        Attributes.Name.CLASS_PATH,
        jars.stream().map(jar -> jar.getFileName().toString()).collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(lib.resolve("trivet.jar")), manifest).close();
    return jars;
  }

  /// RocksDB's jar has its library for fifteen platforms.
  private static void dropNatives(Path jar) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(jar)) {
      for (Path library : matching(zip.getPath("/"), "librocksdbjni*")) {
        Files.delete(library);
      }
    }
  }

  private void natives() throws IOException {
    String processor = System.getProperty("os.arch");
    if (!NATIVES.containsKey(processor)) {
      throw new IOException("there are no packages for " + processor + ": build with -Dquick");
    }
    copy("kv-cli/target/native", NATIVES.get(processor), "native");
  }

  private void runtime(List<Path> jars) throws IOException {
    run(
        "jlink",
        List.of(
            "--add-modules=" + String.join(",", modules(jars)),
            "--strip-java-debug-attributes",
            "--compress=zip-6",
            "--no-header-files",
            "--no-man-pages",
            "--output=" + tree.resolve("runtime")));
    // Licences are links to those of java.base, and not every packer keeps a link.
    for (Path file : filesOf(tree.resolve("runtime"))) {
      if (Files.isSymbolicLink(file)) {
        Files.delete(file);
      }
    }
  }

  /// The modules of the JDK that the jars use.
  private static Set<String> modules(List<Path> jars) throws IOException {
    List<String> all = jars.stream().map(Path::toString).toList();
    List<String> ours =
        jars.stream()
            .filter(jar -> jar.getFileName().toString().startsWith("kv-"))
            .map(Path::toString)
            .toList();
    Set<String> used = uses(ours, "--class-path", String.join(File.pathSeparator, all));
    if (used.contains("not found")) {
      throw new IOException("deploy/packages/pom.xml leaves out a library that our classes use");
    }
    Set<String> usedByLibraries = uses(all, "--ignore-missing-deps");
    usedByLibraries.removeAll(UNUSED_MODULES);
    used.addAll(usedByLibraries);
    used.removeIf(name -> !name.matches("(java|jdk)\\.\\S+"));
    used.addAll(TOOL_MODULES);
    return used;
  }

  /// What stands behind the arrows of `jdeps -summary`.
  private static Set<String> uses(List<String> jars, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of("-summary", "--multi-release", "25"));
    words.addAll(List.of(options));
    words.addAll(jars);
    return run("jdeps", words)
        .lines()
        .map(line -> line.replaceFirst(".* -> ", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void documents() throws IOException {
    copy(".", "LICENSE", "share/doc");
    copy("deploy/packages", "THIRD-PARTY.md", "share/doc");
    copy(".", "*.md", "share/doc");
    copy("deploy", "kv.conf", "share/doc");
    copy("deploy/systemd", "*", "share/systemd");
    // In their places, so that the links of the pages hold.
    copy("deploy", "kv.conf", "share/doc/deploy");
    for (String folder :
        List.of("docs", "deploy/grafana", "deploy/helm", "deploy/prometheus", "deploy/systemd")) {
      for (Path file : filesOf(project.resolve(folder))) {
        if (Files.isRegularFile(file)) {
          Files.copy(file, newFile("share/doc/" + project.relativize(file)));
        }
      }
    }
  }

  /// The cache notes the time of each jar, so they get the one that they will have when unpacked.
  private void date(FileTime time) throws IOException {
    for (Path file : filesOf(tree)) {
      Files.setLastModifiedTime(file, time);
    }
  }

  /// The launcher's first start trains the cache.
  private void launcher() throws IOException, InterruptedException {
    Files.copy(project.resolve("kv"), tree.resolve("kv"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.write(newFile("share/bash-completion/completions/kv"), kv("completion"));
    if (Files.size(tree.resolve("kv.aot")) == 0) {
      throw new IOException(
          "the training failed:\n" + Files.readString(tree.resolve("kv.aot.log")));
    }
    try (var page =
        new GZIPOutputStream(Files.newOutputStream(newFile("share/man/man1/kv.1.gz")))) {
      page.write(kv("man-page"));
    }
  }

  private byte[] kv(String command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(tree.resolve("kv").toString(), command);
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    byte[] output = process.getInputStream().readAllBytes();
    if (process.waitFor() != 0) {
      throw new IOException("kv " + command + " ends with " + process.exitValue());
    }
    return output;
  }

  /// Whatever the umask of the build.
  private void openToAll() throws IOException {
    for (Path file : filesOf(tree)) {
      boolean isRun = Files.isExecutable(file) && !file.toString().endsWith(".so");
      Files.setPosixFilePermissions(
          file, PosixFilePermissions.fromString(isRun ? "rwxr-xr-x" : "rw-r--r--"));
    }
  }

  private void copy(String source, String glob, String target) throws IOException {
    for (Path file : matching(project.resolve(source), glob)) {
      Files.copy(file, newFile(target + "/" + file.getFileName()));
    }
  }

  private Path newFile(String name) throws IOException {
    Path file = tree.resolve(name);
    Files.createDirectories(file.getParent());
    return file;
  }

  private static List<Path> matching(Path folder, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var files = Files.newDirectoryStream(folder, glob)) {
      files.forEach(found::add);
    }
    return found;
  }

  /// The folder and all in it, each folder before its files.
  private static List<Path> filesOf(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.toList();
    }
  }

  /// Runs a tool of this JDK, and returns what it printed.
  private static String run(String tool, List<String> words) throws IOException {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    if (ToolProvider.findFirst(tool).orElseThrow().run(out, out, words.toArray(String[]::new))
        != 0) {
      throw new IOException(tool + " failed: " + text);
    }
    return text.toString();
  }
}
