package io.trivet.cli.importing;

import io.trivet.cli.rdb.RedisInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The files that a Redis would load from a place, in their order.
///
/// @param files without the empty ones, which may be all of a manifest
/// @param last of all, empty or not: the one that was written to
record DataFiles(List<Path> files, Path last) {
  private static final String MANIFEST = ".manifest";
  private static final int SAMPLE_BYTES = 64 << 10;
  private static final Pattern MANIFEST_WORD = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"|(\\S+)");

  /// @param path a snapshot, an append-only file, a manifest, or a folder with one of them
  static DataFiles at(Path path) throws IOException {
    if (!Files.exists(path)) {
      String hint = path.toString().matches(".*:\\d+") ? "; a server is redis://" + path : "";
      throw new IOException(path + ": no such file or directory" + hint);
    }
    Path chosen = Files.isDirectory(path) ? choose(path) : path;
    if (!Files.isRegularFile(chosen)) {
      throw new IOException(
          chosen
              + " is not a regular file. The import reads it more than once, so save it to a file first");
    }
    List<Path> all = chosen.toString().endsWith(MANIFEST) ? listed(chosen) : List.of(chosen);
    if (all.isEmpty() || Files.size(chosen) == 0) {
      throw new IOException(chosen + " is empty");
    }
    List<Path> files = new ArrayList<>();
    for (Path file : all) {
      if (Files.size(file) > 0) {
        files.add(file);
      }
    }
    return new DataFiles(files, all.getLast());
  }

  /// Where there are several, only the Redis's configuration says which is current.
  private static Path choose(Path folder) throws IOException {
    List<Path> found = endingIn(folder, MANIFEST);
    if (found.isEmpty()) {
      found = new ArrayList<>(endingIn(folder, ".aof"));
      found.addAll(endingIn(folder, ".rdb"));
      for (Path inner : endingIn(folder, "")) {
        if (Files.isDirectory(inner) && Files.isReadable(inner)) {
          found.addAll(endingIn(inner, MANIFEST));
        }
      }
    }
    if (found.size() != 1) {
      throw new IOException(
          found.isEmpty()
              ? folder + " holds no *.rdb, *.aof or *" + MANIFEST
              : "%s holds %s: name one. With appendonly yes, the AOF is the current one"
                  .formatted(
                      folder,
                      found.stream().map(Path::toString).collect(Collectors.joining(" and "))));
    }
    return found.getFirst();
  }

  private static List<Path> endingIn(Path folder, String end) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(end))
          .filter(file -> !String.valueOf(file.getFileName()).matches("(temp-|\\.).*"))
          .sorted()
          .toList();
    }
  }

  /// Lines read `file NAME seq 1 type b`: the base, `i` an increment, `h` what is done with.
  private static List<Path> listed(Path manifest) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String line :
        new String(Files.readAllBytes(manifest), StandardCharsets.UTF_8).lines().toList()) {
      String text = line.replace("\uFEFF", "").strip();
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      List<String> words =
          MANIFEST_WORD
              .matcher(text)
              .results()
              .map(word ->
                  word.group(1) == null ? word.group(2) : word.group(1).replaceAll("\\\\(.)", "$1"))
              .toList();
      Map<String, String> fields = new HashMap<>();
      for (int i = 0; i + 1 < words.size(); i += 2) {
        fields.put(words.get(i), words.get(i + 1));
      }
      String name = fields.getOrDefault("file", "/");
      String type = fields.getOrDefault("type", "");
      if (!name.matches("[^/\\x00]+") || !type.matches("[bih]")) {
        throw new IOException(manifest + " is not a valid AOF manifest");
      }
      if (!type.equals("h")) {
        files.add(type.equals("b") ? 0 : files.size(), manifest.resolveSibling(name));
      }
    }
    return files;
  }

  long bytes() throws IOException {
    long bytes = 0;
    for (Path file : files) {
      bytes += Files.size(file);
    }
    return bytes;
  }

  /// Tells these files from others, and from what they are after a change, wherever they lie.
  String identity() throws IOException {
    CRC32C sum = new CRC32C();
    for (Path file : files) {
      sum.update(sample(file, 0, SAMPLE_BYTES));
      sum.update(sample(file, Files.size(file) - SAMPLE_BYTES, SAMPLE_BYTES));
    }
    return "%d-%08x".formatted(bytes(), sum.getValue());
  }

  /// Whether they are more than a snapshot, which ends in 0xFF and, but for the oldest, 8 bytes.
  boolean haveCommands() throws IOException {
    if (files.isEmpty()) {
      return false;
    }
    Path file = files.getLast();
    byte[] end = sample(file, contentBytes(file) - 9, 9);
    return file.toString().endsWith(".aof") || (end[0] != -1 && end[end.length - 1] != -1);
  }

  /// The size of a file, without the mark that ends a snapshot on the wire: `redis-cli --rdb -`
  /// cannot cut that off, and Redis does not mind it.
  static long contentBytes(Path file) throws IOException {
    long size = Files.size(file);
    String end = new String(sample(file, size - 49, 49), StandardCharsets.ISO_8859_1);
    return end.matches("(?s)\u00ff.{8}[0-9a-f]{40}") ? size - 40 : size;
  }

  /// Opens a file whose first byte has this position.
  static RedisInput open(Path file, long position) throws IOException {
    return new RedisInput(
        from -> Channels.newInputStream(Files.newByteChannel(file).position(from - position)),
        position);
  }

  private static byte[] sample(Path file, long from, int length) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, from));
      return in.readNBytes(length);
    }
  }
}
