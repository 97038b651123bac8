package io.trivet.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The text of a file that a person or a tool wrote, whichever way it was saved.
///
/// A byte-order mark says that it is UTF-8 or UTF-16 and is no part of the text. Without one the
/// bytes are taken as they are, as Redis takes them. Lines end with LF, with CR and LF, or, where a
/// file has no LF at all, with CR. A NUL is in no text: whoever meets one reads another encoding.
///
/// The text is bytes, one in each char, as everywhere in this package.
public final class FileText {
  private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
  private static final String LITTLE_ENDIAN_MARK = "\u00ff\u00fe";
  private static final String BIG_ENDIAN_MARK = "\u00fe\u00ff";
  private static final int MOST_WARNINGS = 10;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private FileText() {}

  /// The text of a file.
  ///
  /// @throws IOException if it cannot be read or is no text; the message then names the file
  public static String read(Path file) throws IOException {
    return of(Files.readAllBytes(file), file.toString());
  }

  /// The text of a file in the PEM format, in which anything may surround the blocks, NULs too.
  public static String readPem(Path file) throws IOException {
    return pem(Files.readAllBytes(file), file);
  }

  /// The same for bytes that were already read, because a pipe can be read only once.
  public static String pem(byte[] bytes, Path file) throws IOException {
    String raw = new String(bytes, StandardCharsets.ISO_8859_1);
    return raw.contains("-----BEGIN") ? raw : of(bytes, file.toString());
  }

  /// The text that some bytes write.
  ///
  /// @param name for messages: whose bytes they are
  static String of(byte[] bytes, String name) throws IOException {
    String text = decoded(bytes, name);
    text = text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
    int nul = text.indexOf('\0');
    if (nul >= 0) {
      throw new FileSystemException(
          name,
          null,
          "NUL bytes in line %d; save it as UTF-8, or as UTF-16 with a byte-order mark"
              .formatted(lastLine(text.substring(0, nul))));
    }
    return text.replace("\n" + UTF_8_MARK, "\n"); // files that were joined with cat
  }

  /// A warning for each line that is neither a comment nor valid UTF-8. Such a line is used as it
  /// is, because passwords and key patterns may be binary.
  public static List<String> encodingWarnings(String text, Path file) {
    String[] lines = text.split("\n", -1);
    return IntStream.range(0, lines.length)
        .filter(i -> !DirectiveText.isUtf8(lines[i]))
        .filter(i -> !ConfigFileParser.isBlankOrComment(lines[i]))
        .limit(MOST_WARNINGS)
        .mapToObj(i -> encodingWarning(file + ":" + (i + 1)))
        .toList();
  }

  static String encodingWarning(String where) {
    return where
        + " is not valid UTF-8. Its bytes are used as they are, so a password or name in it does not"
        + " match what a UTF-8 client sends. Unless that is intended, save the file as UTF-8";
  }

  private static long lastLine(CharSequence text) {
    return text.chars().filter(c -> c == '\n').count() + 1;
  }

  private static String decoded(byte[] bytes, String name) throws IOException {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (text.startsWith(UTF_8_MARK)) {
      return text.substring(UTF_8_MARK.length());
    }
    if (text.startsWith(LITTLE_ENDIAN_MARK)) {
      return wide(bytes, StandardCharsets.UTF_16LE, name);
    }
    return text.startsWith(BIG_ENDIAN_MARK) ? wide(bytes, StandardCharsets.UTF_16BE, name) : text;
  }

  private static String wide(byte[] bytes, Charset charset, String name) throws IOException {
    ByteBuffer behindMark = ByteBuffer.wrap(bytes, 2, bytes.length - 2);
    CharBuffer text = CharBuffer.allocate(bytes.length / 2);
    CharsetDecoder decoder = charset.newDecoder();
    boolean isValid = !decoder.decode(behindMark, text, true).isError();
    text.flip();
    if (!isValid) {
      throw new FileSystemException(
          name,
          null,
          "it begins as %s but line %d is not; save it as UTF-8"
              .formatted(charset, lastLine(text)));
    }
    return DirectiveText.ofUnicode(text.toString());
  }

  /// Gives a file another text; a new one is for its owner only. It is written and synced beside
  /// the old one and then takes its place, so that a crash leaves one of the two.
  public static void replace(Path file, String text) throws IOException {
    Set<PosixFilePermission> permissions =
        Files.exists(file) ? Files.getPosixFilePermissions(file) : OWNER_ONLY;
    Path fresh =
        Files.createTempFile(
            file.getParent(),
            file.getFileName() + ".",
            ".new",
            PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    try {
      write(fresh, text);
      Files.setPosixFilePermissions(fresh, permissions);
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(fresh);
    }
    try (FileChannel folder = FileChannel.open(file.getParent())) {
      folder.force(true);
    }
  }

  private static void write(Path file, String text) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
  }
}
